//go:build linux && (amd64 || arm64)

package kernel

import (
	"fmt"
	"maps"
	"net/netip"
	"path"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/kernel/vfs"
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
	h.fs.Interrupt = h.interrupt
	h.fs.RealCache = h.machine.realFiles
	h.fs.Consulted, h.fs.DiskPrefix, h.fs.User = h.config.Consulted, h.config.DiskPrefix, h.currentUser
	h.aio = map[aioID]*aioContext{}
	if h.config.Root == nil {
		h.mountMachine()
	} else if err := h.mountImage(); err != nil {
		return err
	}
	h.mountDevices()
	h.mountProc()
	for _, m := range h.configuredMounts() {
		if err := m.attach(); err != nil {
			return fmt.Errorf("cannot mount %s: %w", m.path, err)
		}
	}
	return h.mountFiles()
}

// mountMachine shows this machine's files, read-only.
func (h *Host) mountMachine() {
	h.fs.Root.UID, h.fs.Root.GID = h.currentUser()
	for _, name := range []string{"/proc", "/sys", "/dev", "/etc/localtime", "/etc/machine-id", "/.dockerenv"} {
		h.fs.Attach(name, nil)
	}
	for _, name := range []string{"/run", "/dev/shm"} {
		h.fs.Attach(name, h.fs.NewInode(vfs.Memory, vfs.TypeDir|0o1777))
	}
	h.fs.Overlay("/tmp")
	h.fs.Overlay("/var/tmp")
}

type mount struct {
	path   string
	attach func() error
}

// configuredMounts returns the mounts in an order in which each precedes those inside it. Of several at one path, a
// bind wins over a tmpfs, and that over a data directory.
func (h *Host) configuredMounts() []mount {
	attach := map[string]func() error{}
	for _, name := range slices.Sorted(maps.Keys(h.config.Mounts)) {
		attach[path.Clean(name)] = func() error { return h.mountReal(name, h.config.Mounts[name]) }
	}
	for _, name := range h.dataDirs() {
		attach[path.Clean(name)] = func() error { return h.mountData(name) }
	}
	for _, name := range h.config.Tmpfs {
		attach[path.Clean(name)] = func() error { return h.attach(name, h.fs.NewInode(vfs.Memory, vfs.TypeDir|0o1777)) }
	}
	for _, b := range h.config.Binds {
		attach[path.Clean(b.Path)] = func() error { return h.mountBind(b) }
	}
	var mounts []mount
	for _, name := range slices.Sorted(maps.Keys(attach)) {
		mounts = append(mounts, mount{name, attach[name]})
	}
	return mounts
}

// attach places an inode at a path. In an image, it follows a container runtime's rules.
func (h *Host) attach(name string, n *vfs.Inode) error {
	if h.config.Root != nil {
		return h.fs.Graft(name, n)
	}
	h.fs.Attach(name, n)
	return nil
}

func (h *Host) mountReal(name, realPath string) error {
	if h.config.Root != nil {
		if _, err := h.fs.MakeDirs(path.Dir(name)); err != nil {
			return err
		}
	}
	return h.fs.Mount(name, realPath)
}

func (h *Host) mountData(name string) error {
	if h.config.DataOptions[name].ReadOnly {
		return h.attach(name, h.fs.ReadOnlyLayer(h.volumeOrigin(name)))
	}
	if h.config.Root != nil {
		return h.attach(name, h.fs.Layer(h.config.Disk, name, h.volumeOrigin(name)))
	}
	if dir := h.fs.Load(h.config.Disk, name); name == DataDir {
		h.dataDir = dir
	}
	return nil
}

// mountFiles adds the system's generated files and [Config.Files].
func (h *Host) mountFiles() error {
	files := h.systemFiles()
	if h.config.Root != nil {
		adaptSystemFiles(files)
	}
	for _, b := range h.config.Binds {
		delete(files, b.Path)
	}
	for _, name := range slices.Sorted(maps.Keys(h.config.Files)) {
		files[name] = string(h.config.Files[name])
	}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		volume, mode := vfs.ReadOnly, uint32(0o555)
		if h.config.Root != nil && slices.Contains(containerFiles, name) {
			volume, mode = vfs.Memory, 0o644
		}
		n := h.fs.NewInode(volume, vfs.TypeRegular|mode)
		if err := n.Write([]byte(files[name]), 0); err != nil {
			return err
		}
		if err := h.attach(name, n); err != nil {
			return fmt.Errorf("cannot create %s: %w", name, err)
		}
	}
	return nil
}

// Exists reports whether guests would find a file at an absolute path.
func (h *Host) Exists(name string) bool {
	at, err := h.fs.Resolve(h.fs.Root, name, true)
	return err == nil && at.Inode != nil
}

// Export copies the stored files that guests have created or written, as they see them now, to their paths below a real
// directory. Without an image, the contents of [DataDir] go to the top. It does not replace existing files.
func (h *Host) Export(dir string) error {
	if h.dataDir != nil {
		if err := h.dataDir.Export(dir, nil); err != nil {
			return err
		}
	}
	return h.fs.Root.Export(dir, h.dataDir)
}

// Storage returns the part of the host's configuration with which another boot finds the same files on a disk.
func (h *Host) Storage() Config {
	c := &h.config
	return Config{
		Root: c.Root, ReadOnlyRoot: c.ReadOnlyRoot, Binds: c.Binds, DataDirs: c.DataDirs, DiskPrefix: c.DiskPrefix,
		DataOptions: c.DataOptions,
	}
}

// StoredRoots returns the paths under which the host stores files on its [Disk].
func (h *Host) StoredRoots() []string {
	roots := h.dataDirs()
	if h.config.Root != nil && !h.config.ReadOnlyRoot {
		roots = append(roots, "/")
	}
	for _, b := range h.config.Binds {
		if !b.ReadOnly {
			roots = append(roots, b.Path)
		}
	}
	return roots
}

// dataDirs includes [DataDir], unless it would hide a file of the image.
func (h *Host) dataDirs() []string {
	if root := h.config.Root; root != nil && root.Lookup(DataDir) != nil {
		return slices.Clone(h.config.DataDirs)
	}
	return append([]string{DataDir}, h.config.DataDirs...)
}

// ReadOnlyPaths returns the first few paths that guests could not create or write because they are read-only.
func (h *Host) ReadOnlyPaths() []string { return h.fs.Refused() }

// CrossedMount returns the mount point in memory from which a guest could not rename a file to the disk, or "".
func (h *Host) CrossedMount() string { return h.fs.CrossedMount }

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
