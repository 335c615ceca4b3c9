package commands

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"raftsim/scenarios"
)

// saveData runs a seed up to --at or --event, or to its end, and writes the nodes' data directories for --save-data.
func (f *replayFlags) saveData(s Streams, file scenarios.File, seed uint64) error {
	dir := f.data.Value
	if entries, err := os.ReadDir(dir); len(entries) > 0 || err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("--save-data: %s exists and is not an empty directory; choose another name", dir)
	}
	o := f.options
	o.StopAtEvent = f.event.Value
	if f.at.Given {
		o.StopAt = max(f.at.Value, 1)
	}
	err := errors.New("--save-data needs --server, or --node with a native program")
	o.AtEnd = func(r *scenarios.Run) {
		if nodes, ok := r.World().Resource().(interface{ SaveData(dir string) error }); ok {
			if err = nodes.SaveData(dir); err == nil {
				s.Sayf("saved the data directories at %v in %s\n", r.Now(), dir)
			}
		}
	}
	file.Run(seed, o)
	return err
}
