package replay

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"time"

	"raftsim/internal/campaign/userfile"
	"raftsim/internal/cli/console"
	"raftsim/scenarios"
	"raftsim/sim"
)

// saveData runs a seed up to --at or --event, or to its end, and writes the nodes' data directories for --save-data.
func (f *replayFlags) saveData(s console.Streams, file scenarios.File, seed uint64) error {
	dir := f.data.Value
	if entries, err := os.ReadDir(dir); len(entries) > 0 || err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("--save-data: %s exists and is not an empty directory; choose another name", dir)
	}
	o := f.untilStop()
	err := errors.New("--save-data needs --server, or --node with a native program")
	o.AtEnd = func(r *scenarios.Run) {
		if nodes, ok := r.World().Resource().(interface{ SaveData(dir string) error }); ok {
			if err = nodes.SaveData(dir); err == nil {
				s.Sayf("saved the data directories at %v in %s\n", r.World().Now(), dir)
			}
		}
	}
	file.Run(seed, o)
	return err
}

// untilStop returns the options of a run that ends at --at or --event.
func (f *replayFlags) untilStop() scenarios.Options {
	o := f.options
	o.StopAtEvent = f.event.Value
	if f.at.Given {
		// At 0 the nodes boot, so that is the first moment at which there is something to see.
		o.StopAt = max(f.at.Value, time.Nanosecond)
	}
	return o
}

// traceCalls runs a seed, and writes the nodes' system calls for --strace.
func (f *replayFlags) traceCalls(s console.Streams, file scenarios.File, seed uint64) error {
	if s.Subject.Capabilities().Architecture == "" {
		return errors.New("--strace needs --server, --compose, or --node with a native program")
	}
	return userfile.Write(f.calls.Value, func(w io.Writer) error {
		o := f.untilStop()
		// The first boot creates the resource, and its programs start to run in a later event.
		o.Each = func(r *scenarios.Run, _ *sim.Event) {
			if nodes, ok := r.World().Resource().(interface{ TraceCalls(io.Writer) }); ok {
				nodes.TraceCalls(w)
			}
		}
		file.Run(seed, o)
		s.Sayf("wrote the system calls to %s\n", f.calls.Value)
		return nil
	})
}
