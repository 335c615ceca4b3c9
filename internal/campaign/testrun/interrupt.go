package testrun

import (
	"testing"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/model/interruption"
	"raftsim/scenarios"
)

// Interrupt runs a sample of the sweep in a subtest for each activity. The seed selects the sample.
func (r *Runner) Interrupt(t *testing.T, seed uint64) {
	for _, activity := range interruption.Names() {
		t.Run(interruption.Trial{Activity: activity}.Path(), func(t *testing.T) {
			r.deadline.skipIfPassed(t)
			o := scenarios.Options{Subject: r.Subject, Continue: r.Known.Continue()}
			a, err := assess.Interrupt(r.deadline.ctx, o, r.Known, seed, activity)
			if err != nil {
				t.Fatal(err)
			}
			switch row := a.Rows[0]; {
			case row.Example != nil:
				f, err := scenarios.LoadFor(r.Subject, row.Example.File)
				if err != nil {
					t.Fatal(err)
				}
				r.report(t, f, row.Example)
			case r.deadline.passed():
				t.Error("incomplete: stopped just before -timeout; raise it")
			default:
				r.concludeRow(t, a)
				t.Log(row.Line().Text)
			}
		})
	}
}
