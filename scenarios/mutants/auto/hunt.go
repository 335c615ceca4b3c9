package auto

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"raftsim/scenarios/mutants"
)

// Verdicts on a change.
const (
	Killed = "killed"
	// Tested says that no world shows it, and that the package's own tests do: it is about what no node sends, or no disk returns.
	Tested = "tested"
	// Survived says that all worlds and tests passed, Unreached that the tests did and that no world of them came to where the change makes a difference.
	Survived, Unreached = "survived", "unreached"
	// Equivalent says that nobody could see the change; see [Equivalents].
	Equivalent = "equivalent"
)

// Result is what became of a change, as it is written to a file of results.
type Result struct {
	// Change is its name, see [Change.Name].
	Change  string `json:"change"`
	File    string `json:"file"`
	Line    int    `json:"line"`
	Verdict string `json:"verdict"`
	// Property is the one that was violated; "" when the process did not come to an end.
	Property string `json:"property,omitempty"`
	// Runs is how many it took.
	Runs uint64 `json:"runs,omitempty"`
}

// Hunt hunts changes one by one.
type Hunt struct {
	h       *mutants.Hunter
	raftsim string
	reached []byte
	tests   tests
}

// name is what a raftsim with changes in it calls its fault.
const name = "auto"

// Begin builds a raftsim with all changes and has it play the worlds of the hunter without any, to see which they reach.
func Begin(ctx context.Context, h *mutants.Hunter, w *Woven) (*Hunt, error) {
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

// Close removes what was built for this hunt alone.
func (t *Hunt) Close() error { return t.tests.close() }

// Hunt hunts a change with worlds, and then with the tests of its package.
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
	case errors.Is(err, mutants.ErrStuck):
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
