package assess

import (
	"cmp"
	"slices"

	"raftsim/internal/campaign/triage"
	"raftsim/scenarios"
)

// Bug is a [triage.Bug] with the findings of each scenario.
type Bug struct {
	triage.Bug
	// Sources starts with the finding to look into first, and Run is the run that shows it.
	Sources []*Finding
	Run     *scenarios.Result
}

// Bugs combines the new findings. If raftsim has chosen the tests, the first is that of [Assessment.Leading].
func (a *Assessment) Bugs() (bugs []Bug) {
	shortest := slices.SortedStableFunc(slices.Values(a.findings), func(x, y *Finding) int {
		return cmp.Compare(x.Events, y.Events)
	})
	leading := a.Leading()
	for _, combined := range a.combined() {
		b := Bug{Bug: combined}
		for _, cause := range b.Findings {
			for _, f := range shortest {
				if f.Same(cause) {
					b.Sources = append(b.Sources, f)
				}
			}
		}
		if i := slices.Index(b.Sources, leading); i >= 0 && a.OnlyCases() {
			b.Sources, b.Run = slices.Insert(slices.Delete(b.Sources, i, i+1), 0, leading), leading.Example
			bugs = slices.Insert(bugs, 0, b)
		} else {
			b.Run = b.Sources[0].Shortest
			bugs = append(bugs, b)
		}
	}
	return bugs
}

func (a *Assessment) combined() []triage.Bug {
	var causes []*triage.Finding
	for _, f := range a.Causes() {
		causes = append(causes, &f.Finding)
	}
	return triage.Bugs(causes)
}
