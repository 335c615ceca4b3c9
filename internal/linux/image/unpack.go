package image

import (
	"archive/tar"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"math"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"

	"raftsim/internal/linux/rootfs"
)

const (
	whiteoutPrefix = ".wh."
	opaqueWhiteout = ".wh..wh..opq"
	// blockSize is the space that each entry counts for, besides its contents.
	blockSize = 4096
	// maxName and maxPath are Linux's limits.
	maxName, maxPath = 255, 4095
)

// unpacker applies layers to a tree in memory, and stores the contents of files under serial numbers. Only the final
// tree is laid out on disk, and without its symbolic links, so no entry can lead outside the directory.
type unpacker struct {
	root *rootfs.File
	// blobs is the directory of the numbered files.
	blobs    string
	lastBlob int
	// reserve is called before the given number of bytes is written.
	reserve func(bytes int64) error
	// credit is the number of reserved bytes that have not been read yet.
	credit int64
	// fresh holds the files that the current layer has added or passed through. Its own whiteouts do not hide them.
	fresh  map[*rootfs.File]bool
	buffer []byte
}

func newUnpacker(blobs string, reserve func(int64) error) *unpacker {
	return &unpacker{root: rootfs.NewDir(), blobs: blobs, reserve: reserve, buffer: make([]byte, 256<<10)}
}

// applyLayer adds a layer, and verifies the digest of its uncompressed bytes.
func (u *unpacker) applyLayer(ctx context.Context, open opener, diffID v1.Hash) (err error) {
	stored, err := open()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, stored.Close()) }()
	plain, err := decompress(ctx, stored)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, plain.Close()) }()
	hash := sha256.New()
	// Padding after the archive's end, and the contents of whiteouts, are not stored, but take as long to read.
	hashed := io.TeeReader(plain, io.MultiWriter(hash, meter{u}))
	if err := u.applyTar(hashed); err != nil {
		return err
	}
	if _, err := io.Copy(io.Discard, hashed); err != nil {
		return fmt.Errorf("after the end of its archive: %w", err)
	}
	if got := fmt.Sprintf("sha256:%x", hash.Sum(nil)); got != diffID.String() {
		return fmt.Errorf("its digest is %.19s instead of %.19s; the image is damaged, so save it again", got, diffID)
	}
	return nil
}

func (u *unpacker) applyTar(layer io.Reader) error {
	u.fresh = map[*rootfs.File]bool{}
	for r := tar.NewReader(layer); ; {
		h, err := r.Next()
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil && !errors.Is(err, tar.ErrInsecurePath) {
			return err
		}
		if err := u.applyEntry(h, r); err != nil {
			return fmt.Errorf("entry %.200q: %w", h.Name, err)
		}
	}
}

// entryPath returns the absolute path that an entry's name stands for.
func entryPath(name string) (string, error) {
	if clean := path.Clean(name); clean == ".." || strings.HasPrefix(clean, "../") {
		return "", errors.New("the path leads outside the image")
	}
	if len(name) > maxPath {
		return "", errors.New("the path is too long")
	}
	return path.Join("/", name), nil
}

func (u *unpacker) applyEntry(h *tar.Header, contents io.Reader) error {
	full, err := entryPath(h.Name)
	if err != nil || h.Typeflag == tar.TypeXGlobalHeader {
		return err
	}
	if full == "/" {
		if h.Typeflag != tar.TypeDir {
			return errors.New("the root must be a directory")
		}
		setAttributes(u.root, h, rootfs.TypeDir)
		return nil
	}
	parent, name := path.Split(full)
	if hidden, ok := strings.CutPrefix(name, whiteoutPrefix); ok {
		if dir := u.root.Lookup(parent); dir.Is(rootfs.TypeDir) && name == opaqueWhiteout {
			u.hideEntries(dir)
		} else if dir.Is(rootfs.TypeDir) {
			u.hide(dir, hidden)
		}
		return nil
	}
	dir, err := u.makeDirs(parent)
	if err != nil {
		return err
	}
	if err := u.account(name, h.Size); err != nil {
		return err
	}
	file, err := u.newFile(h, dir.Entries[name], contents)
	if delete(dir.Entries, name); file != nil {
		dir.Entries[name], u.fresh[file] = file, true
	}
	return err
}

// account reserves the space for an entry, whose name must be one that a directory can hold.
func (u *unpacker) account(name string, size int64) error {
	if len(name) > maxName || !filepath.IsLocal(name) || filepath.Base(name) != name {
		return errors.New("invalid file name")
	}
	size = min(max(size, 0), math.MaxInt64/2) + blockSize
	if err := u.reserve(size); err != nil {
		return err
	}
	u.credit += size
	return nil
}

// meter receives the uncompressed bytes of a layer, and reserves those that no entry has accounted for.
type meter struct{ *unpacker }

func (m meter) Write(p []byte) (int, error) {
	covered := min(m.credit, int64(len(p)))
	m.credit -= covered
	if err := m.reserve(int64(len(p)) - covered); err != nil {
		return 0, err
	}
	return len(p), nil
}

// makeDirs returns the directory at a path. Layers need not list the parents of their entries.
func (u *unpacker) makeDirs(name string) (_ *rootfs.File, err error) {
	dir, resolved := u.root.Resolve(name, func(parent *rootfs.File, name string) *rootfs.File {
		if err = u.account(name, 0); err == nil {
			parent.Entries[name] = rootfs.NewDir()
		}
		return parent.Entries[name]
	})
	switch {
	case err != nil:
		return nil, err
	case !dir.Is(rootfs.TypeDir):
		return nil, fmt.Errorf("%.200q is not a directory", name)
	case len(resolved) > maxPath:
		return nil, errors.New("the path is too long")
	}
	at := u.root
	for part := range strings.FieldsFuncSeq(resolved, func(r rune) bool { return r == '/' }) {
		at = at.Entries[part]
		u.fresh[at] = true
	}
	return dir, nil
}

// hide removes the part of an entry that lower layers have added.
func (u *unpacker) hide(dir *rootfs.File, name string) {
	if file := dir.Entries[name]; u.fresh[file] {
		u.hideEntries(file)
	} else {
		delete(dir.Entries, name)
	}
}

func (u *unpacker) hideEntries(dir *rootfs.File) {
	// determinism: each entry is hidden alone
	for name := range dir.Entries {
		u.hide(dir, name)
	}
}

// newFile returns the file that replaces old, which may be nil. It returns nil for a device.
func (u *unpacker) newFile(h *tar.Header, old *rootfs.File, contents io.Reader) (_ *rootfs.File, err error) {
	file := &rootfs.File{}
	switch h.Typeflag {
	case tar.TypeDir:
		if file = old; !old.Is(rootfs.TypeDir) {
			file = rootfs.NewDir()
		}
		setAttributes(file, h, rootfs.TypeDir)
	case tar.TypeReg, tar.TypeCont, tar.TypeGNUSparse:
		setAttributes(file, h, rootfs.TypeRegular)
		file.Size = h.Size
		file.Real, err = u.store(contents)
	case tar.TypeSymlink:
		setAttributes(file, h, rootfs.TypeSymlink)
		if file.Target = h.Linkname; h.Linkname == "" || len(h.Linkname) > maxPath {
			err = errors.New("invalid symbolic link")
		}
	case tar.TypeFifo:
		setAttributes(file, h, rootfs.TypeFIFO)
	case tar.TypeLink:
		return u.hardLink(h.Linkname)
	case tar.TypeChar, tar.TypeBlock:
		return nil, nil
	default:
		err = fmt.Errorf("unknown type %q", h.Typeflag)
	}
	return file, err
}

func (u *unpacker) hardLink(target string) (*rootfs.File, error) {
	full, err := entryPath(target)
	if err != nil {
		return nil, fmt.Errorf("hard link to %.200q: %w", target, err)
	}
	if dir := u.root.Lookup(path.Dir(full)); dir != nil {
		if file := dir.Entries[path.Base(full)]; file != nil && !file.Is(rootfs.TypeDir) {
			return new(*file), nil
		}
	}
	if path.Dir(full) == "/dev" { // another name of a device, which was skipped
		return nil, nil
	}
	return nil, fmt.Errorf("hard link to %.200q, which is not a file of the image", target)
}

func setAttributes(f *rootfs.File, h *tar.Header, fileType uint32) {
	f.Mode, f.UID, f.GID = fileType|uint32(h.Mode)&0o7777, uint32(h.Uid), uint32(h.Gid)
	f.ModTime = h.ModTime.UnixNano()
}

// store writes a numbered file. Every file is executable, because a guest may change its mode and then run it.
func (u *unpacker) store(contents io.Reader) (string, error) {
	u.lastBlob++
	name := filepath.Join(u.blobs, strconv.Itoa(u.lastBlob))
	file, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o555)
	if err != nil {
		return "", err
	}
	_, err = io.CopyBuffer(struct{ io.Writer }{file}, contents, u.buffer) // ReadFrom would allocate its own buffer
	return name, errors.Join(err, file.Close())
}

// layOut moves the final tree's files to their paths below a new directory. It returns the space that they use.
func (u *unpacker) layOut(dir string) (size int64, _ error) {
	moved := map[string]string{}
	err := walk(u.root, dir, func(file *rootfs.File, to string) error {
		blob := file.Real
		size, file.Real = size+blockSize, ""
		switch {
		case file.Is(rootfs.TypeDir):
			return os.Mkdir(to, fs.FileMode(0o755))
		case !file.Is(rootfs.TypeRegular):
			return nil
		case moved[blob] != "":
			return os.Link(moved[blob], to)
		}
		moved[blob] = to
		size += file.Size
		return os.Rename(blob, to)
	})
	return size, err
}

// walk visits a tree with the real path of each file, parents first.
func walk(file *rootfs.File, real string, visit func(*rootfs.File, string) error) error {
	if err := visit(file, real); err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(file.Entries)) {
		if err := walk(file.Entries[name], filepath.Join(real, name), visit); err != nil {
			return err
		}
	}
	return nil
}

func realPath(dir, guestPath string) string { return filepath.Join(dir, filepath.FromSlash(guestPath)) }
