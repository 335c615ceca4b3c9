package auto

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"raftsim/internal/campaign/mutation"
)

// Verdicts on a change.
const (
	Killed = "killed"
	// Tested means that only the package's unit tests caught the change, usually in a guard against input that no
	// simulation produces.
	Tested = "tested"
	// Survived means that all scenarios and tests passed. Unreached means that the tests passed and no scenario reached
	// the change.
	Survived, Unreached = "survived", "unreached"
	// Equivalent means that the change has no observable effect; see [Equivalents].
	Equivalent = "equivalent"
)

// Result is the outcome for one change, as stored in a results file.
type Result struct {
	// Change is its name, see [Change.Name].
	Change  string `json:"change"`
	File    string `json:"file"`
	Line    int    `json:"line"`
	Verdict string `json:"verdict"`
	// Property is the violated property, or "" if the process hung.
	Property string `json:"property,omitempty"`
	// Runs is the number of runs used.
	Runs uint64 `json:"runs,omitempty"`
}

// Hunt tests changes one at a time.
type Hunt struct {
	h       *mutation.Hunter
	raftsim string
	reached []byte
	tests   tests
}

// name is what a raftsim with changes in it calls its fault.
const name = "auto"

// Begin builds a binary with all changes and runs the scenarios unmutated, to record which changes they reach.
func Begin(ctx context.Context, h *mutation.Hunter, w *Woven) (*Hunt, error) {
	raftsim, err := h.Checkout.BuildFiles(ctx, name, w.Files)
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("", "raftsim-auto-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	reached := filepath.Join(dir, "reached")
	if err := os.WriteFile(reached, make([]byte, len(w.Changes)+1), 0o666); err != nil {
		return nil, err
	}
	c, err := h.HuntBuilt(ctx, raftsim, name, ReachedVariable+"="+reached)
	if err != nil {
		return nil, err
	}
	if c.Caught || len(c.Alarms) > 0 {
		return nil, fmt.Errorf("the unmutated core fails: %s%v", c.Detail, c.Alarms)
	}
	all, err := os.ReadFile(reached)
	return &Hunt{h, raftsim, all, tests{c: h.Checkout, files: w.Files}}, err
}

// Close removes the temporary builds.
func (t *Hunt) Close() error { return t.tests.close() }

// Hunt tests a change with the scenarios, then with its package's unit tests.
func (t *Hunt) Hunt(ctx context.Context, c *Change) (Result, error) {
	r, err := t.worlds(ctx, c)
	if err != nil || r.Verdict == Killed {
		return r, err
	}
	failed, err := t.tests.fail(ctx, c)
	if failed {
		r.Verdict = Tested
	}
	return r, err
}

func (t *Hunt) worlds(ctx context.Context, c *Change) (Result, error) {
	r := Result{Change: c.Name(), File: c.File, Line: c.Line, Verdict: Unreached}
	if t.reached[c.Number] == 0 {
		return r, nil
	}
	caught, err := t.h.HuntBuilt(ctx, t.raftsim, name, ChangeVariable+"="+number(c.Number))
	r.Runs = caught.Runs
	switch {
	case errors.Is(err, mutation.ErrStuck):
		r.Verdict = Killed
	case err != nil:
		return r, err
	case caught.Caught:
		r.Verdict, r.Property = Killed, caught.Property
	default:
		r.Verdict = Survived
	}
	return r, nil
}
