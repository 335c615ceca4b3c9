package guard

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
)

// No code of a process runs after os.Exit or a fatal error, such as a stack overflow. The witness is therefore another
// process. It is a shell, because a copy of this program would run the user's init functions again.
//
// It sleeps until its input ends, and then prints descriptor 3 up to the first empty line. A run thus costs two writes
// to a file, and never wakes it.
const witnessScript = `read -r line; while IFS= read -r line && [ -n "$line" ]; do printf '%s\n' "$line"; done <&3 >&2`

// witness prints the runs that are in progress when this process ends.
type witness struct {
	// input must stay reachable, or the GC would close it.
	input   io.Closer
	message *os.File

	mu   sync.Mutex
	runs []string
}

// processWitness starts the witness on first use.
var processWitness = sync.OnceValues(func() (*witness, error) {
	shell, err := exec.LookPath("/bin/sh")
	if err != nil {
		return nil, err
	}
	message, err := os.CreateTemp("", "raftsim-runs-")
	if err != nil {
		return nil, err
	}
	if err := os.Remove(message.Name()); err != nil {
		return nil, errors.Join(err, message.Close())
	}
	cmd := exec.Command(shell, "-c", witnessScript)
	cmd.Stderr, cmd.ExtraFiles = os.Stderr, []*os.File{message}
	input, err := cmd.StdinPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return nil, errors.Join(err, message.Close())
	}
	return &witness{input: input, message: message}, nil
})

// record adds or removes a run, and rewrites the message.
func (w *witness) record(run string, inProgress bool) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if inProgress {
		w.runs = append(w.runs, run)
	} else if i := slices.Index(w.runs, run); i >= 0 {
		w.runs = slices.Delete(w.runs, i, i+1)
	}
	text := "\n"
	if len(w.runs) > 0 {
		text = "raftsim: the test process ended with these runs in progress:\n" + strings.Join(w.runs, "\n") + "\n\n"
	}
	_, err := w.message.WriteAt([]byte(text), 0)
	return err
}

var warnOnce sync.Once

// announce tells the witness of a run. The result must be called at its end.
func announce(run string) (end func()) {
	notify(run, true)
	return func() { notify(run, false) }
}

func notify(run string, inProgress bool) {
	w, err := processWitness()
	if err == nil {
		err = w.record(run, inProgress)
	}
	if err != nil {
		warnOnce.Do(func() { fmt.Fprintln(os.Stderr, "raftsim: a run that ends the process will lose its seed:", err) })
	}
}
