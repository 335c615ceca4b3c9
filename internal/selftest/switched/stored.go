package switched

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// A StoredRun is a row of catches.txt. Text is the scenario's file below Dir, and empty for a built-in scenario.
type StoredRun struct {
	Dir, Scenario, Text string
	Seed                uint64
}

// StoredRuns returns the run that catches each mutant. dir is the directory of package mutation in some checkout.
func StoredRuns(dir string) (map[string]StoredRun, error) {
	path := filepath.Join(dir, "testdata", "catches.txt")
	rows, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	runs := map[string]StoredRun{}
	for row := range strings.Lines(string(rows)) {
		var mutant, scenario string
		var seed uint64
		if _, err := fmt.Sscan(row, &mutant, &scenario, &seed); err != nil {
			return nil, fmt.Errorf("%s: %q: %w", path, row, err)
		}
		text, err := os.ReadFile(filepath.Join(dir, scenario))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
		runs[mutant] = StoredRun{dir, scenario, string(text), seed}
	}
	return runs, nil
}
