package triage

import (
	"slices"

	"raftsim/internal/model/obligation"
)

// Ending describes the runs in which a failure has ended one check.
type Ending struct {
	// Accepted is set if such a run counts as a pass.
	Accepted bool `json:"accepted,omitempty"`
	// Begun counts the check's obligations that those runs have recorded as shown or failed.
	Begun uint64 `json:"begun,omitempty"`
}

func (a *Account) addEndings(plan obligation.Plan, passed bool) {
	for i := range plan {
		if !plan[i].Ended {
			continue
		}
		e := Ending{Accepted: passed}
		for k := range plan {
			if o := &plan[k]; o.Check == plan[i].Name && (o.State == obligation.Shown || o.State == obligation.Failed) {
				e.Begun++
			}
		}
		a.addEnding(plan[i].Name, e)
	}
}

func (a *Account) addEnding(check string, e Ending) {
	if a.Endings == nil {
		a.Endings = map[string]Ending{}
	}
	sum := a.Endings[check]
	a.Endings[check] = Ending{Accepted: sum.Accepted || e.Accepted, Begun: sum.Begun + e.Begun}
}

// Completed is like [Account.Checked], without the checks that a known failure has ended in any run, or that other
// failures have ended in all. Those are gaps.
func (a *Account) Completed() []string { return slices.DeleteFunc(a.Checked(), a.ended) }

func (a *Account) ended(check string) bool {
	var begun uint64
	for i := range a.Counts {
		if c := &a.Counts[i]; c.Check == check {
			begun += c.Shown + c.Failed
		}
	}
	e, ok := a.Endings[check]
	return ok && (e.Accepted || e.Begun >= begun)
}
