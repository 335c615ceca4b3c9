//go:build linux && amd64

package kernel

import (
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"raftsim/internal/kernel/vfs"
	"raftsim/internal/tracer"
	"raftsim/internal/tracer/inproc"
)

// Interpreters ask for the status of their library directories at every import, and C libraries for that of the time
// zone file at every log line. A process answers such calls itself, for a few absolute paths of real files.

const (
	// statsBeforeCaching is the number of calls for one path after which it is cached.
	statsBeforeCaching = 3
	maxCountedPaths    = 512
)

type cachedPath struct {
	name  string
	inode *vfs.Inode
}

type statCache struct {
	paths  []cachedPath
	counts map[string]int
	// epoch is the value of [Host.treeEpoch] at which the paths were resolved.
	epoch uint64
}

// keepsTree reports whether the current call is certain to change neither a name, nor a real file, nor a permission.
func (t *thread) keepsTree() bool {
	switch t.call {
	case unix.SYS_OPENAT:
		return t.arg(2)&(unix.O_ACCMODE|unix.O_CREAT|unix.O_TRUNC) == 0
	case unix.SYS_NEWFSTATAT, unix.SYS_STAT, unix.SYS_FSTAT, unix.SYS_GETDENTS64, unix.SYS_CLOSE, unix.SYS_MMAP,
		unix.SYS_MPROTECT, unix.SYS_FUTEX, unix.SYS_POLL, unix.SYS_PSELECT6, unix.SYS_EPOLL_WAIT, unix.SYS_EPOLL_PWAIT,
		unix.SYS_EPOLL_CTL, unix.SYS_NANOSLEEP, unix.SYS_CLOCK_NANOSLEEP, unix.SYS_ACCEPT4, unix.SYS_GETSOCKNAME,
		unix.SYS_SHUTDOWN, unix.SYS_CLONE, unix.SYS_EXIT, unix.SYS_RT_SIGACTION, unix.SYS_FDATASYNC, unix.SYS_FSYNC,
		unix.SYS_PPOLL, unix.SYS_ACCESS, unix.SYS_READLINK, unix.SYS_SCHED_YIELD, unix.SYS_TIMERFD_SETTIME:
		return true
	}
	return transfersData(t.call) // a file stops being real when it is opened for writing
}

// noteStat counts a call that has returned the status of a real file, after following symbolic links.
func (p *process) noteStat(name string, n *vfs.Inode) {
	c := &p.stats
	// Paths in /proc and /dev change with the descriptors.
	if !strings.HasPrefix(name, "/") || len(name) >= inproc.MaxPath ||
		strings.Contains(name, "/proc/") || strings.Contains(name, "/dev/") {
		return
	}
	if c.counts == nil || len(c.counts) >= maxCountedPaths {
		c.counts = map[string]int{}
	}
	if c.counts[name]++; c.counts[name] < statsBeforeCaching {
		return
	}
	delete(c.counts, name)
	c.paths = slices.DeleteFunc(c.paths, func(old cachedPath) bool { return old.name == name })
	c.paths = slices.Insert(c.paths[:min(len(c.paths), inproc.MaxPaths-1)], 0, cachedPath{name, n})
}

func (p *process) publishStats(s *inproc.Shared) {
	c := &p.stats
	if c.epoch != p.host.treeEpoch {
		c.epoch = p.host.treeEpoch
		c.paths = slices.DeleteFunc(c.paths, func(cached cachedPath) bool {
			n, err := p.lookup(cached.name)
			return err != nil || n != cached.inode || !n.Real()
		})
	}
	for i, cached := range c.paths {
		entry := &s.Paths[i]
		entry.Name[copy(entry.Name[:], cached.name)] = 0
		status := stat(cached.inode)
		copy(tracer.Bytes(&entry.Status), tracer.Bytes(&status))
	}
	s.PathCount = uint32(len(c.paths))
}
