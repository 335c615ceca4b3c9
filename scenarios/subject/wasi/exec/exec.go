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

	"raftsim/scenarios/subject/wasi"
	"raftsim/sim"
)

// Command is a program to play, with what it finds. Any number of goroutines may run it.
type Command struct {
	Program *wasi.Program
	// Args are its arguments, its name first.
	Args []string
	// Env are its environment variables, as NAME=VALUE.
	Env []string
	// Dir is the folder it runs in, an absolute path as the program sees it.
	Dir string
	// Files are those that it sees.
	Files *Files
	// In is its standard input.
	In *Input
	// Patience is how many iterations of loops it may go through without a call of its host, 0 for about half a minute of work. The number
	// of calls without a pause is limited alike.
	Patience int64
	// Keep are files and folders that are written back when [Outcome.Keep] is called.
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

// Outcome is what a run came to.
type Outcome struct {
	wasi.Exit
	// Stuck says that the program waited for what never comes.
	Stuck bool
	// Endless says that the program wrote more to standard output and standard error than anybody reads.
	Endless bool
	// Beyond says that the program printed an error of Go's for what WASI does not have: other processes, or connections to them.
	Beyond bool
	// Lasted is how long it took, by its clock.
	Lasted time.Duration

	files *wasi.Tree
	keep  []string
	// threads is the advice for a program that failed to start a thread.
	threads string
}

// Run plays the command with a seed. What it writes goes to out and err.
func (c *Command) Run(seed uint64, out, err io.Writer) Outcome {
	patience := cmp.Or(c.Patience, patience)
	w := &world{clock: newClock(seed), mostCalls: patience / callPatience, random: sim.NewStream(seed, "random numbers"), in: c.In, out: out, err: err}
	files := c.Files.tree(room)
	files.Store = &disk{&w.clock}
	files.Root.Put(strings.TrimPrefix(scratch, "/"), files.Folder(nil))
	// To collect garbage seldom saves a tenth of the time. Of two variables of one name the first counts: a GOGC of the user's own.
	env := slices.Concat([]string{"PWD=" + c.Dir, "TMPDIR=" + scratch}, c.Env, []string{"GOGC=400"})
	exit := c.Program.Run(w, wasi.Start{Args: c.Args, Env: env, Files: files, Dir: c.Dir, Patience: patience})
	return Outcome{
		Exit: exit, Stuck: w.stuck, Endless: w.written > mostWritten, Beyond: w.beyond, Lasted: w.clock.now - begin,
		files: files, keep: c.Keep, threads: w.threads,
	}
}

// Failed says whether the program ended otherwise than well.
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

// Keep writes back to the machine what the command says is to be kept.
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
