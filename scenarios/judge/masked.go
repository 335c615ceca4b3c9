package judge

import (
	"slices"

	"raftsim/checker"
	"raftsim/scenarios/script"
)

// availability lists the properties that can fail without any wrong answer to a client.
var availability = []string{
	script.Progress, script.LeaderPresent, script.CountsHold, script.MembersAgree, script.TimingHolds,
}

// checkHistorySoFar checks the history of a run that an availability failure has ended. Otherwise a stall that is
// accepted as known would hide every stale read and lost write before it.
func (r *Run) checkHistorySoFar() {
	f := r.watch.Finding()
	if f == nil || !slices.Contains(availability, f.Property) || r.scenario.Violates() == f.Property {
		return
	}
	if r.history != nil || !r.expect.history || !r.watch.Judges(script.Linearizability) {
		return
	}
	out := checker.Linearizable(r.play.History(), r.opts.HistoryBudget)
	if out.Fault == "" && out.Verdict == checker.VerdictNotLinearizable {
		r.history = &out
		found := r.historyFinding(&out)
		r.graver = &found
	}
}
