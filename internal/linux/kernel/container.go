//go:build linux && (amd64 || arm64)

package kernel

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/kernel/vfs"
	"raftsim/internal/linux/rootfs"
	"raftsim/internal/linux/tracer"
)

// mountImage makes [Config.Root] the root, with the files that a container runtime adds.
func (h *Host) mountImage() error {
	root := h.fs.ReadOnlyLayer(h.config.Root)
	if !h.config.ReadOnlyRoot {
		root = h.fs.Layer(h.config.Disk, "/", h.config.Root)
	}
	h.fs.Attach("/", root)
	for _, name := range []string{"/proc", "/sys", "/dev"} {
		h.fs.Attach(name, h.fs.NewInode(vfs.ReadOnly, vfs.TypeDir|0o755))
	}
	h.fs.Attach("/dev/shm", h.fs.NewInode(vfs.Memory, vfs.TypeDir|0o1777))
	h.fs.Attach("/.dockerenv", h.fs.NewInode(vfs.ReadOnly, vfs.TypeRegular|0o755))
	if _, err := h.fs.MakeDirs("/etc"); err != nil {
		return fmt.Errorf("the image's /etc: %w", err)
	}
	return nil
}

// containerFiles are the files in /etc that a container runtime provides, writable, at each start.
var containerFiles = []string{"/etc/hostname", "/etc/hosts", "/etc/resolv.conf"}

// adaptSystemFiles leaves the rest of /etc to the image.
func adaptSystemFiles(files map[string]string) {
	for _, name := range []string{"/etc/timezone", "/etc/nsswitch.conf", "/etc/passwd", "/etc/group"} {
		delete(files, name)
	}
	const mounts = "overlay / overlay rw 0 0\nshm /dev/shm tmpfs rw 0 0\n"
	files["/proc/mounts"], files["/proc/self/mounts"] = mounts, mounts
}

// volumeOrigin returns the image's directory with which a volume starts.
func (h *Host) volumeOrigin(name string) *rootfs.File {
	if h.config.Root == nil || h.config.DataOptions[name].NoCopy {
		return rootfs.NewDir()
	}
	if dir := h.config.Root.Lookup(name); dir.Is(rootfs.TypeDir) {
		return dir
	}
	return rootfs.NewDir()
}

func (h *Host) mountBind(b Bind) error {
	origin, err := h.fs.RealOrigin(b.Source)
	if errors.Is(err, os.ErrNotExist) {
		origin = rootfs.NewDir()
	} else if err != nil {
		return err
	}
	if b.ReadOnly {
		return h.attach(b.Path, h.fs.ReadOnlyLayer(origin))
	}
	return h.attach(b.Path, h.fs.Layer(h.config.Disk, b.Path, origin))
}

// Written returns the contents of the stored files that guests have written, and whose paths match.
func (h *Host) Written(match func(path string) bool) (map[string][]byte, error) {
	return h.fs.Root.Written(match)
}

// prepare gives a new process the user and working directory of a command, and returns its environment.
func (p *process) prepare(c *Command) (env []string, err error) {
	h := p.host
	env, dir := defaultEnv, cmp.Or(c.Dir, DataDir)
	p.uid, p.gid = sameIDs(guestUser), sameIDs(guestUser)
	if h.config.Root != nil || c.User != "" {
		user, err := h.findUser(c.User)
		if err != nil {
			return nil, err
		}
		p.uid, p.gid, p.groups = sameIDs(user.UID), sameIDs(user.GID), user.Groups
		if h.config.Root != nil {
			env = []string{
				"PATH=" + rootfs.DefaultPath, "HOSTNAME=" + h.config.Name, "HOME=" + user.Home, hideRDRAND, oneArena,
			}
		}
	}
	if h.config.Root != nil {
		p.cwd, err = h.fs.MakeDirs(cmp.Or(c.Dir, "/"))
	} else {
		p.cwd, err = p.lookup(dir + "/")
	}
	if err != nil {
		return nil, fmt.Errorf("working directory %s: %w", c.Dir, err)
	}
	return mergeEnv(env, slices.Concat(c.Env, h.capture.env)), nil
}

func (h *Host) findUser(spec string) (rootfs.User, error) {
	var texts [2]string
	for i, name := range []string{"/etc/passwd", "/etc/group"} {
		at, err := h.fs.Resolve(h.fs.Root, name, true)
		if err != nil || at.Inode == nil || !at.Inode.Is(vfs.TypeRegular) {
			continue
		}
		if err := at.Inode.Open(); err != nil {
			return rootfs.User{}, err
		}
		text := make([]byte, min(at.Inode.Size(), maxTransfer))
		_, err = at.Inode.Read(text, 0)
		if err := errors.Join(err, at.Inode.Release()); err != nil {
			return rootfs.User{}, err
		}
		texts[i] = string(text)
	}
	return rootfs.ParseUser(spec, texts[0], texts[1])
}

// findProgram searches PATH in an image for a name without a slash.
func (p *process) findProgram(name string, env []string) (string, error) {
	if p.host.config.Root == nil || strings.Contains(name, "/") {
		return name, nil
	}
	for _, candidate := range rootfs.Candidates(name, env, p.cwd.Path()) {
		if n, err := p.lookup(candidate); err == nil && n.Is(vfs.TypeRegular) && n.Mode&0o111 != 0 {
			return candidate, nil
		}
	}
	return "", errors.New("the image has no such program on its PATH")
}

// openLoader returns the image's dynamic loader for a program, which the caller must release. It returns nil if the
// program needs none, or if the real kernel finds the right one.
func (p *process) openLoader(program *os.File) (*vfs.Inode, error) {
	if p.host.config.Root == nil {
		return nil, nil
	}
	name := tracer.LoaderPath(program)
	if name == "" {
		return nil, nil
	}
	n, err := p.lookup(name)
	if err != nil {
		return nil, fmt.Errorf("the image lacks the program's dynamic loader %s: %w", name, err)
	}
	if !n.Is(vfs.TypeRegular) {
		return nil, unix.EACCES
	}
	if err := n.Open(); err != nil {
		return nil, p.host.noteShortage(err)
	}
	return n, nil
}

// executableFile returns a real file with the contents of an open inode. A guest may have made a real file executable
// that is not, so that one is copied.
func executableFile(n *vfs.Inode) (*os.File, error) {
	file, err := n.Backing(newMemoryFile)
	if err != nil || !n.Real() || n.Volume == vfs.ReadOnly {
		return file, err
	}
	if info, err := file.Stat(); err != nil || info.Mode()&0o111 != 0 {
		return file, err
	}
	if err := n.Own(); err != nil {
		return nil, err
	}
	return n.Backing(newMemoryFile)
}
