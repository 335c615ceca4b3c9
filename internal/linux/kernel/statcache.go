//go:build linux && (amd64 || arm64)

package kernel

import (
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/abi"
	"raftsim/internal/linux/kernel/vfs"
	"raftsim/internal/linux/tracer"
	"raftsim/internal/linux/tracer/inproc"
)

// Interpreters ask for the status of their library directories at every import, and C libraries for that of the time
// zone file at every log line. A process answers such calls itself, for a few absolute paths of real files. Every boot
// of a program also asks for the same modules in the same order, so an earlier boot predicts the paths that come next.

const (
	// statsBeforeCaching is the number of calls for one path after which it is cached.
	statsBeforeCaching = 3
	maxCountedPaths    = 512
	// maxPredicted is the part of [inproc.MaxPaths] that is kept for predictions.
	maxPredicted = 4
	// maxPredictions bounds [Machine.predictions].
	maxPredictions = 1 << 14
)

type cachedPath struct {
	name  string
	inode *vfs.Inode
}

type statCache struct {
	paths, predicted []cachedPath
	counts           map[string]int
	// opened is the path that the process has opened last.
	opened string
	// epoch is the value of [Host.treeEpoch] at which the paths were resolved.
	epoch uint64
}

// keepsTree reports whether the current call is certain to change neither a name, nor a real file, nor a permission.
func (t *thread) keepsTree() bool {
	switch t.call {
	case unix.SYS_OPENAT:
		return t.arg(2)&(unix.O_ACCMODE|unix.O_CREAT|unix.O_TRUNC) == 0
	case unix.SYS_NEWFSTATAT, abi.SysStat, unix.SYS_FSTAT, unix.SYS_GETDENTS64, unix.SYS_CLOSE, unix.SYS_MMAP,
		unix.SYS_MPROTECT, unix.SYS_FUTEX, abi.SysPoll, unix.SYS_PSELECT6, abi.SysEpollWait, unix.SYS_EPOLL_PWAIT,
		unix.SYS_EPOLL_CTL, unix.SYS_NANOSLEEP, unix.SYS_CLOCK_NANOSLEEP, unix.SYS_ACCEPT4, unix.SYS_GETSOCKNAME,
		unix.SYS_SHUTDOWN, unix.SYS_CLONE, unix.SYS_EXIT, unix.SYS_RT_SIGACTION, unix.SYS_FDATASYNC, unix.SYS_FSYNC,
		unix.SYS_PPOLL, abi.SysAccess, abi.SysReadlink, unix.SYS_SCHED_YIELD, unix.SYS_TIMERFD_SETTIME:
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
	known := p.host.machine.predictions
	if next := known[c.opened]; len(next) < maxPredicted && len(known) < maxPredictions && !slices.Contains(next, name) {
		known[c.opened] = append(next, name)
	}
	if c.counts == nil || len(c.counts) >= maxCountedPaths {
		c.counts = map[string]int{}
	}
	if c.counts[name]++; c.counts[name] < statsBeforeCaching {
		return
	}
	delete(c.counts, name)
	c.paths = slices.DeleteFunc(c.paths, func(old cachedPath) bool { return old.name == name })
	c.paths = slices.Insert(c.paths[:min(len(c.paths), inproc.MaxPaths-maxPredicted-1)], 0, cachedPath{name, n})
}

// predictStats caches the paths whose status was asked for after an earlier process had opened the same file.
func (p *process) predictStats(opened string) {
	c := &p.stats
	c.opened, c.predicted = opened, c.predicted[:0]
	for _, name := range p.host.machine.predictions[opened] {
		if n, err := p.lookup(name); err == nil && n.Real() {
			c.predicted = append(c.predicted, cachedPath{name, n})
		}
	}
}

func (p *process) publishStats(s *inproc.Shared) {
	c := &p.stats
	if c.epoch != p.host.treeEpoch {
		c.epoch = p.host.treeEpoch
		stale := func(cached cachedPath) bool {
			n, err := p.lookup(cached.name)
			return err != nil || n != cached.inode || !n.Real()
		}
		c.paths, c.predicted = slices.DeleteFunc(c.paths, stale), slices.DeleteFunc(c.predicted, stale)
	}
	s.PathCount = 0
	for _, list := range [...][]cachedPath{c.paths, c.predicted} {
		for _, cached := range list {
			entry := &s.Paths[s.PathCount]
			entry.Name[copy(entry.Name[:], cached.name)] = 0
			status := stat(cached.inode)
			copy(tracer.Bytes(&entry.Status), tracer.Bytes(&status))
			s.PathCount++
		}
	}
}
