package guard

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"
	"syscall"

	"raftsim/internal/campaign/worker"
)

// No code of a process runs after os.Exit or a fatal error, such as a stack overflow. The witness is therefore a second
// copy of the program. It is told of each run, and prints those that are unfinished when its input ends.
const witnessVariable = "RAFTSIM_WITNESS"

// The witness must not get as far as the user's TestMain.
func init() {
	if os.Getenv(witnessVariable) == "" {
		return
	}
	if runs := unfinished(os.Stdin); len(runs) > 0 {
		fmt.Fprintf(os.Stderr, "raftsim: the test process ended with these runs in progress:\n%s\n",
			strings.Join(runs, "\n"))
	}
	syscall.Exit(0) // os.Exit would run the hooks of the race detector and of coverage
}

// notice tells the witness that a run has started or ended.
type notice struct {
	Run   string
	Ended bool
}

func unfinished(notices io.Reader) (runs []string) {
	for decoder := json.NewDecoder(notices); ; {
		var n notice
		if err := decoder.Decode(&n); err != nil {
			return runs
		}
		if !n.Ended {
			runs = append(runs, n.Run)
		} else if i := slices.Index(runs, n.Run); i >= 0 {
			runs = slices.Delete(runs, i, i+1)
		}
	}
}

// witness returns the input of the witness, which lives as long as this process.
var witness = sync.OnceValues(func() (io.Writer, error) {
	cmd := worker.Self()
	cmd.Env, cmd.Stderr = append(os.Environ(), witnessVariable+"=1"), os.Stderr
	input, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	return input, cmd.Start()
})

var warnOnce sync.Once

// announce tells the witness of a run. The result must be called at its end.
func announce(run string) (end func()) {
	notify(notice{Run: run})
	return func() { notify(notice{Run: run, Ended: true}) }
}

func notify(n notice) {
	input, err := witness()
	if err == nil {
		err = json.NewEncoder(input).Encode(n)
	}
	if err != nil {
		warnOnce.Do(func() { fmt.Fprintln(os.Stderr, "raftsim: a run that ends the process will lose its seed:", err) })
	}
}
