package exec

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"raftsim/internal/hosts/wasi"
	"raftsim/sim"
)

// Command is a program and its environment. It is safe for concurrent runs.
type Command struct {
	Program *wasi.Program
	// Args are its arguments, its name first.
	Args []string
	// Env are its environment variables, as NAME=VALUE.
	Env []string
	// Dir is the working directory, as an absolute guest path.
	Dir string
	// Files is the file system visible to the program.
	Files *Files
	// In is its standard input.
	In *Input
	// Patience limits the loop iterations between host calls, and likewise the calls between waits. 0 allows about 30
	// seconds of work.
	Patience int64
	// Keep lists the files and directories that [Outcome.Keep] copies to the host.
	Keep []string
}

const (
	// patience is about half a minute's work without a call of its host, and callPatience how much of it a call counts for: half a
	// minute's calls without a pause are as many as half a minute's work.
	patience     = 1 << 35
	callPatience = 1 << 7
	// room is how many bytes a program may write to files.
	room = 4 << 30
	// mostWritten is how many bytes it may write to standard output and standard error.
	mostWritten = 256 << 20
	// scratch is the folder for temporary files: empty, whatever the machine's has in it.
	scratch = "/tmp.raftsim"
)

// Outcome is the result of a run.
type Outcome struct {
	wasi.Exit
	// Stuck reports that the program blocked forever.
	Stuck bool
	// Endless reports that the program exceeded the output limit.
	Endless bool
	// Beyond reports that the program printed a Go error about a feature that WASI lacks, such as subprocesses or
	// sockets.
	Beyond bool
	// Lasted is the virtual duration.
	Lasted time.Duration

	files *wasi.Tree
	keep  []string
	// threads is the advice for a program that failed to start a thread.
	threads string
}

// Run runs the command with a seed, sending its output to out and err.
func (c *Command) Run(seed uint64, out, err io.Writer) Outcome {
	patience := cmp.Or(c.Patience, patience)
	w := &world{clock: newClock(seed), mostCalls: patience / callPatience, random: sim.NewStream(seed, "random numbers"), in: c.In, out: out, err: err}
	view, files := c.Files.open(&w.clock)
	if seed != 0 {
		view.Order = sim.NewStream(seed, "directory order").Below(1 << 32)
	}
	// To collect garbage seldom saves a tenth of the time. Of two variables of one name the first counts: a GOGC of the user's own.
	env := slices.Concat([]string{"PWD=" + c.Dir, "TMPDIR=" + scratch}, c.Env, []string{"GOGC=400"})
	exit := c.Program.Run(w, wasi.Start{Args: c.Args, Env: env, Files: files, Dir: c.Dir, Patience: patience})
	_ = view.Close() // the real files were only read
	return Outcome{
		Exit: exit, Stuck: w.stuck, Endless: w.written > mostWritten, Beyond: w.beyond, Lasted: w.clock.now - begin,
		files: files, keep: c.Keep, threads: w.threads,
	}
}

// Failed reports whether the program failed.
func (o *Outcome) Failed() bool { return o.Why() != "" }

// Why says in a few words how the program failed, "" if it did not.
func (o *Outcome) Why() string {
	switch {
	case o.Stuck:
		return "deadlock: it waits without a timeout and nothing can wake it"
	case o.Endless:
		return fmt.Sprintf("it wrote more than %d MiB to standard output and standard error", mostWritten>>20)
	case len(o.Spinning) > 0:
		return "it is spinning without waiting or sleeping:\n\t" + strings.Join(o.Spinning, "\n\t")
	case o.threads != "" && (o.Trap != "" || o.Code != 0):
		return o.threads
	case o.Trap != "":
		return o.Trap
	case o.Code != 0:
		return fmt.Sprintf("exit code %d", o.Code)
	}
	return ""
}

// ReadFile returns the contents of a file that the program has written, or nil.
func (o *Outcome) ReadFile(name string) []byte {
	if f := o.files.Find(name); f != nil && !f.IsDir() && f.Changed() {
		return f.Bytes()
	}
	return nil
}

// Keep copies the paths in Command.Keep to the host.
func (o *Outcome) Keep() error {
	for _, name := range o.keep {
		f := o.files.Find(name)
		if f == nil {
			continue
		}
		if err := save(name, f); err != nil {
			return err
		}
	}
	return nil
}

// save writes a file, or those in a folder, that the program has changed.
func save(name string, f *wasi.File) error {
	if !f.IsDir() {
		if !f.Changed() {
			return nil
		}
		return os.WriteFile(hostPath(name), f.Bytes(), 0o666)
	}
	if err := os.MkdirAll(hostPath(name), 0o777); err != nil {
		return err
	}
	for _, e := range f.Entries() {
		if err := save(path.Join(name, e.Name), e.File); err != nil {
			return err
		}
	}
	return nil
}

// world is that of one run.
type world struct {
	clock    clock
	random   *sim.Stream
	in       *Input
	read     int
	out, err io.Writer
	stuck    bool
	beyond   bool
	written  int64
	threads  string
	// calls counts those since the program last waited.
	calls, mostCalls int64
}

// beyondWASI are in the errors that Go has for what WASI does not.
var beyondWASI = [...][]byte{[]byte("Not implemented on wasip1"), []byte("connect: Connection refused"), []byte("write: Connection reset by peer")}

// Worked has time pass for work: about what it takes on a machine of today.
func (w *world) Worked(loops int64) {
	w.clock.now += 2 * time.Duration(loops)
	if w.calls++; w.calls > w.mostCalls {
		wasi.EndSpinning()
	}
}

func (w *world) Clock(wall bool) time.Duration {
	w.clock.look()
	if wall {
		return w.clock.now - begin + wallBegin
	}
	return w.clock.now
}

func (w *world) Wait(until time.Duration, reading bool) bool {
	if reading {
		return true // a file or a pipe: to read from it waits, if need be
	}
	if until == wasi.Forever {
		w.stuck = true
		wasi.End()
	}
	w.calls = 0
	w.clock.sleep(until)
	return false
}

func (w *world) Random(p []byte) {
	for i := range p {
		p[i] = byte(w.random.Below(256))
	}
}

func (w *world) Read(p []byte) (int, wasi.Errno) {
	n, err := w.in.readAt(p, w.read)
	w.read += n
	if err != nil && err != io.EOF {
		return 0, wasi.IO
	}
	return n, wasi.Success
}

func (w *world) Write(toError bool, p []byte) wasi.Errno {
	if w.written += int64(len(p)); w.written > mostWritten {
		wasi.End()
	}
	to := w.out
	if toError {
		to = w.err
		w.threads = cmp.Or(w.threads, wasi.ThreadsHint(string(p)))
	}
	for _, text := range beyondWASI {
		w.beyond = w.beyond || bytes.Contains(p, text)
	}
	if _, err := to.Write(p); err != nil {
		return wasi.Pipe
	}
	return wasi.Success
}
