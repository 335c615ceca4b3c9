package exec

import (
	"io"
	"os"
	"path/filepath"
	"sync"

	"raftsim/internal/hosts/wasi"
	"raftsim/internal/linux/kernel/vfs"
)

// Files is a view of the host's files. A program's changes to it stay in the memory of its run.
type Files struct{ volume string }

// NewFiles returns a view of the volume that holds the working directory.
func NewFiles() *Files {
	dir, _ := os.Getwd() // without a name, the current volume is used
	return &Files{filepath.VolumeName(dir)}
}

// GuestPath converts an absolute host path to a guest path.
func GuestPath(name string) string { return vfs.GuestPath(name) }

// hostPath is the machine's name for a path that a program sees.
func hostPath(name string) string { return filepath.FromSlash(name) }

// open returns the view of one run, which the caller must close.
func (f *Files) open(c *clock) (*vfs.FS, *wasi.Tree) {
	files := vfs.New(vfs.Memory, f.volume+hostPath("/"), func() int64 { return int64(c.now - begin + wallBegin) })
	t := wasi.TreeOf(files, room)
	t.Store = &disk{c}
	// The real contents of these directories differ from run to run.
	for _, name := range []string{"proc", "sys", "dev", scratch[1:]} {
		t.Root.Put(name, t.Folder(nil))
	}
	t.Find("/dev").Put("null", t.Null())
	return files, t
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
