//go:build linux && amd64

package kernel

import (
	"fmt"
	"maps"
	"net/netip"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"raftsim/internal/kernel/vfs"
)

// generator is the tag of a file whose text is produced when a thread opens it.
type generator func(*thread) string

// device is a character device that discards writes, or refuses them if it is full.
type device struct {
	base
	produce func(n int) []byte
	full    bool
}

func (d *device) read(n int, _ bool) (message, error) { return message{data: d.produce(n)}, nil }

func (d *device) write(m *message) (int, error) {
	if d.full {
		return 0, unix.ENOSPC
	}
	return len(m.data), nil
}

// mountAll builds the file tree. It replaces everything that would reveal the real machine's state.
func (h *Host) mountAll() error {
	h.fs = vfs.New(vfs.ReadOnly, "/", func() int64 { return int64(h.wallTime()) })
	h.fs.Order, h.fs.Mapped = h.env.Draw("directory order", 1<<32), h.watchMappings
	h.fs.Consulted = h.config.Consulted
	h.aio = map[aioID]*aioContext{}
	for _, name := range []string{"/proc", "/sys", "/dev", "/etc/localtime", "/etc/machine-id", "/.dockerenv"} {
		h.fs.Attach(name, nil)
	}
	for _, name := range []string{"/run", "/dev/shm"} {
		h.fs.Attach(name, h.fs.NewInode(vfs.Memory, vfs.TypeDir|0o1777))
	}
	h.fs.Overlay("/tmp")
	h.fs.Overlay("/var/tmp")
	h.mountDevices()
	h.mountProc()
	for _, name := range slices.Sorted(maps.Keys(h.config.Mounts)) {
		if err := h.fs.Mount(name, h.config.Mounts[name]); err != nil {
			return err
		}
	}
	// A directory sorts before those inside it.
	paths := slices.Compact(slices.Sorted(slices.Values(append([]string{DataDir}, h.config.DataDirs...))))
	h.fs.DiskPrefix = h.config.DiskPrefix
	h.mountTmpfs(paths, false)
	h.dataDirs = h.fs.Load(h.config.Disk, paths...)
	h.dataDir = h.dataDirs[slices.Index(paths, DataDir)]
	h.mountTmpfs(paths, true)
	files := h.systemFiles()
	for _, name := range slices.Sorted(maps.Keys(h.config.Files)) {
		files[name] = string(h.config.Files[name])
	}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		n := h.fs.NewInode(vfs.ReadOnly, vfs.TypeRegular|0o555)
		if err := n.Write([]byte(files[name]), 0); err != nil {
			return err
		}
		h.fs.Attach(name, n)
	}
	return nil
}

// mountTmpfs attaches the directories of [Config.Tmpfs] that lie inside a data directory, or those that do not.
func (h *Host) mountTmpfs(dataDirs []string, inside bool) {
	for _, name := range slices.Sorted(slices.Values(h.config.Tmpfs)) {
		if inside == slices.ContainsFunc(dataDirs, func(dir string) bool { return strings.HasPrefix(name, dir+"/") }) {
			h.fs.Attach(name, h.fs.NewInode(vfs.Memory, vfs.TypeDir|0o1777))
		}
	}
}

// Exists reports whether guests would find a file at an absolute path.
func (h *Host) Exists(name string) bool {
	at, err := h.fs.Resolve(h.fs.Root, name, true)
	return err == nil && at.Inode != nil
}

// Export copies [DataDir], as guests see it now, into a real directory, and [Config.DataDirs] to their paths below
// that. It does not replace existing files.
func (h *Host) Export(dir string) error {
	err := h.dataDir.Export(dir)
	for _, n := range h.dataDirs {
		if name := n.Path(); err == nil && !strings.HasPrefix(name+"/", DataDir+"/") {
			err = n.Export(filepath.Join(dir, name))
		}
	}
	return err
}

// ReadOnlyPaths returns the first few paths that guests could not create or write because they are read-only.
func (h *Host) ReadOnlyPaths() []string { return h.fs.Refused() }

func (h *Host) systemFiles() map[string]string {
	hosts := map[string]netip.Addr{}
	if h.config.Addr.IsValid() {
		hosts[h.config.Name] = h.config.Addr
	}
	maps.Copy(hosts, h.config.Hosts)
	table := []byte("127.0.0.1 localhost\n")
	for _, name := range slices.Sorted(maps.Keys(hosts)) {
		table = fmt.Appendln(table, hosts[name], name)
	}
	memory := fmt.Sprintf("MemTotal: %d kB\nMemFree: %d kB\nMemAvailable: %[2]d kB\n", totalMemory>>10, freeMemory>>10)
	const mounts = "/dev/root / ext4 ro 0 0\n/dev/data " + DataDir + " ext4 rw 0 0\ntmpfs /tmp tmpfs rw 0 0\n"
	return map[string]string{
		"/etc/hosts":         string(table),
		"/etc/hostname":      h.config.Name + "\n",
		"/etc/timezone":      "Etc/UTC\n",
		"/etc/resolv.conf":   "nameserver 127.0.0.1\n",
		"/etc/nsswitch.conf": "hosts: files dns\npasswd: files\ngroup: files\n",
		"/etc/passwd":        fmt.Sprintf("root:x:0:0::/:/bin/sh\nguest:x:%d:%[1]d::%s:/bin/sh\n", guestUser, DataDir),
		"/etc/group":         fmt.Sprintf("root:x:0:\nguest:x:%d:\n", guestUser),

		"/proc/cpuinfo":                    "processor\t: 0\nphysical id\t: 0\ncpu cores\t: 1\n\n",
		"/proc/loadavg":                    "0.00 0.00 0.00 1/1 1\n",
		"/proc/mounts":                     mounts,
		"/proc/self/mounts":                mounts,
		"/proc/self/statm":                 "0 0 0 0 0 0 0\n",
		"/proc/meminfo":                    memory,
		"/proc/sys/kernel/hostname":        h.config.Name + "\n",
		"/proc/sys/net/core/somaxconn":     fmt.Sprintln(maxBacklog),
		"/sys/devices/system/cpu/online":   "0\n",
		"/sys/devices/system/cpu/possible": "0\n",
	}
}

func (h *Host) attachTagged(name string, mode uint32, tag any) {
	n := h.fs.NewInode(vfs.ReadOnly, mode)
	n.Tag = tag
	h.fs.Attach(name, n)
}

func (h *Host) symlink(target string, jump *vfs.Inode) *vfs.Inode {
	n := h.fs.NewInode(vfs.ReadOnly, vfs.TypeSymlink|0o777)
	n.Target, n.Jump = target, jump
	return n
}

func (h *Host) mountDevices() {
	const mode = vfs.TypeDevice | 0o666
	h.attachTagged("/dev/null", mode, &device{produce: func(int) []byte { return nil }})
	zeros := func(n int) []byte { return make([]byte, n) }
	h.attachTagged("/dev/zero", mode, &device{produce: zeros})
	h.attachTagged("/dev/full", mode, &device{produce: zeros, full: true})
	h.attachTagged("/dev/random", mode, &device{produce: h.randomBytes})
	h.attachTagged("/dev/urandom", mode, &device{produce: h.randomBytes})
	h.fs.Attach("/dev/fd", h.symlink("/proc/self/fd", nil))
	for fd, name := range []string{"/dev/stdin", "/dev/stdout", "/dev/stderr"} {
		h.fs.Attach(name, h.symlink(fmt.Sprint("/proc/self/fd/", fd), nil))
	}
}

func (h *Host) mountProc() {
	directory := func(name string, fill func(p *process, entries map[string]*vfs.Inode)) {
		n := h.fs.NewInode(vfs.ReadOnly, vfs.TypeDir|0o555)
		n.Generate = func() map[string]*vfs.Inode {
			entries := map[string]*vfs.Inode{}
			if h.current != nil {
				fill(h.current.process, entries)
			}
			return entries
		}
		h.fs.Attach(name, n)
	}
	directory("/proc", func(p *process, entries map[string]*vfs.Inode) {
		entries[strconv.Itoa(p.pid)] = h.symlink("self", nil)
	})
	directory("/proc/self", func(p *process, entries map[string]*vfs.Inode) {
		entries["exe"] = h.symlink(p.exePath, p.exe)
		entries["cwd"] = h.symlink(p.cwd.Path(), p.cwd)
	})
	directory("/proc/self/fd", func(p *process, entries map[string]*vfs.Inode) {
		for fd, slot := range p.fds {
			if slot.description == nil {
				continue
			}
			target := fmt.Sprintf("anon_inode:[%d]", slot.inode.Number)
			if slot.inode.Links > 0 {
				target = slot.inode.Path()
			}
			entries[strconv.Itoa(fd)] = h.symlink(target, slot.inode)
		}
	})
	file := func(name string, text generator) { h.attachTagged(name, vfs.TypeRegular|0o444, text) }
	file("/proc/self/cmdline", func(t *thread) string { return strings.Join(t.argv, "\x00") + "\x00" })
	file("/proc/self/maps", func(t *thread) string { return t.real.StackMapping() }) // glibc finds the stack here
	file("/proc/self/stat", func(t *thread) string {
		name, counters := unix.ByteSliceToString(t.threads[0].name[:]), strings.Repeat(" 0", 46)
		return fmt.Sprintf("%d (%s) R %d %d %d%s\n", t.pid, name, sysGetppid(t), t.pgid, t.sid, counters)
	})
	file("/proc/sys/kernel/random/uuid", func(*thread) string {
		b := h.randomBytes(16)
		return fmt.Sprintf("%x-%x-%x-%x-%x\n", b[:4], b[4:6], b[6:8], b[8:10], b[10:])
	})
}
