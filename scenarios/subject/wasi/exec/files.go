package exec

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"sync"
	"time"

	"raftsim/scenarios/subject/wasi"
)

// Files is a lazily loaded, read-only view of the host's files. All runs see the same contents.
type Files struct {
	mu      sync.Mutex
	folders map[string][]fs.FileInfo
	content map[string][]byte
	// volume is the drive that paths are on, where there are drives.
	volume string
}

// hidden folders are not those of a disk: what is in them is different every time.
var hidden = map[string]bool{"/proc": true, "/sys": true, "/dev": true}

// NewFiles returns a view of the volume that holds the working directory.
func NewFiles() *Files {
	dir, _ := os.Getwd()
	return &Files{folders: map[string][]fs.FileInfo{}, content: map[string][]byte{}, volume: filepath.VolumeName(dir)}
}

// GuestPath converts an absolute host path to a guest path.
func GuestPath(name string) string {
	return filepath.ToSlash(name[len(filepath.VolumeName(name)):])
}

// hostPath is the machine's name for a path that a program sees.
func hostPath(name string) string { return filepath.FromSlash(name) }

// tree is a program's view of them, in which it may write so many bytes.
func (f *Files) tree(room int64) *wasi.Tree {
	t := wasi.NewTree(room)
	_ = f.folder(t, "/")(t.Root) // without rights to read it the program sees nothing
	dev := t.Folder(nil)
	dev.Put("null", t.Null())
	t.Root.Put("dev", dev)
	return t
}

// folder returns what fills a folder of a tree.
func (f *Files) folder(t *wasi.Tree, name string) func(*wasi.File) wasi.Errno {
	return func(dir *wasi.File) wasi.Errno {
		if hidden[name] {
			return wasi.Success
		}
		list, err := f.list(name)
		if err != nil {
			return errnoOf(err)
		}
		for _, info := range list {
			if file := f.entry(t, path.Join(name, info.Name()), info); file != nil {
				file.Modified = time.Duration(info.ModTime().UnixNano())
				dir.Put(info.Name(), file)
			}
		}
		return wasi.Success
	}
}

// entry returns the program's view of a host file, or nil for a device, socket or pipe.
func (f *Files) entry(t *wasi.Tree, name string, info fs.FileInfo) *wasi.File {
	switch info.Mode().Type() {
	case fs.ModeDir:
		return t.Folder(f.folder(t, name))
	case fs.ModeSymlink:
		if to, err := os.Readlink(f.volume + hostPath(name)); err == nil {
			return t.Link(GuestPath(to))
		}
	case 0:
		return t.Regular(info.Size(), f.file(name))
	}
	return nil
}

func (f *Files) file(name string) func(*wasi.File) wasi.Errno {
	return func(to *wasi.File) wasi.Errno {
		data, err := f.read(name)
		if err != nil {
			return errnoOf(err)
		}
		to.Share(data)
		return wasi.Success
	}
}

func (f *Files) list(name string) ([]fs.FileInfo, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if list, ok := f.folders[name]; ok {
		return list, nil
	}
	entries, err := os.ReadDir(f.volume + hostPath(name))
	if err != nil {
		return nil, err
	}
	var list []fs.FileInfo
	for _, e := range entries {
		if info, err := e.Info(); err == nil { // the file may have been removed since
			list = append(list, info)
		}
	}
	f.folders[name] = list
	return list, nil
}

func (f *Files) read(name string) ([]byte, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if data, ok := f.content[name]; ok {
		return data, nil
	}
	data, err := os.ReadFile(f.volume + hostPath(name))
	if err == nil {
		f.content[name] = data
	}
	return data, err
}

func errnoOf(err error) wasi.Errno {
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return wasi.NoEntry
	case errors.Is(err, fs.ErrPermission):
		return wasi.Access
	}
	return wasi.IO
}

// Input is a standard input that several runs read, each from its beginning.
type Input struct {
	mu   sync.Mutex
	from io.Reader
	have []byte
	err  error
}

// NewInput returns an Input that reads r on demand.
func NewInput(r io.Reader) *Input { return &Input{from: r} }

func (in *Input) readAt(p []byte, at int) (int, error) {
	in.mu.Lock()
	defer in.mu.Unlock()
	for at >= len(in.have) && in.err == nil && len(p) > 0 {
		more := make([]byte, 4096)
		n, err := in.from.Read(more)
		in.have, in.err = append(in.have, more[:n]...), err
	}
	if at >= len(in.have) {
		return 0, in.err
	}
	return copy(p, in.have[at:]), nil
}

// Reader returns a reader of the input from its start.
func (in *Input) Reader() io.Reader { return &inputReader{in: in} }

type inputReader struct {
	in *Input
	at int
}

func (r *inputReader) Read(p []byte) (int, error) {
	n, err := r.in.readAt(p, r.at)
	r.at += n
	return n, err
}
