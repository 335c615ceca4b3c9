package assess

import (
	"context"
	"fmt"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/interruption"
	"raftsim/internal/util/lists"
)

// LockSites counts the places at which the interrupted activities have locked, unlocked or sent, and those at which a
// thread was stalled. A stall shows nothing about the races at another place.
type LockSites struct {
	Found   int `json:"found"`
	Stalled int `json:"stalled"`
}

func (l *LockSites) String() string {
	text := fmt.Sprintf("stalled at %d of %s that the activities reached", l.Stalled, count(uint64(l.Found), "lock site"))
	if l.Stalled < l.Found {
		text += " (more --effort or another --seed tries others)"
	}
	return text
}

// lockSites returns nil if no site was found.
func (a *Assessment) lockSites() *LockSites {
	found, stalled := map[string]bool{}, map[string]bool{}
	for _, row := range a.Rows {
		for _, recorded := range row.activity.recordings {
			for _, step := range recorded.Steps {
				found[step.LockSite] = true
			}
		}
		for _, site := range row.activity.stalled {
			found[site], stalled[site] = true, true
		}
	}
	delete(found, "")
	delete(stalled, "")
	if len(found) == 0 {
		return nil
	}
	return &LockSites{Found: len(found), Stalled: len(stalled)}
}

// tryRemainingLocks stalls a thread at each lock that the planned trials have left out. Only a program that raftsim
// builds around a Raft is known to have few.
func (s *activitySweep) tryRemainingLocks(ctx context.Context) {
	if s.Effort == Quick || !s.subject().Capabilities().Has(capability.Harnessed) {
		return
	}
	var stalled []string
	var recordings []*interruption.Report
	for _, row := range s.rows {
		stalled = append(stalled, row.activity.stalled...)
		for _, r := range row.activity.recordings {
			if r.seed == s.seed {
				recordings = append(recordings, r.Report)
			}
		}
	}
	s.try(ctx, interruption.StallsBeyond(stalled, recordings, interruption.StepKind.Locks)...)
}

// planTrials is [interruption.Plan], in which reserved stalls replace up to a fifth of the trials, the least valuable.
// The other interruptions keep the rest, so that a program with many locks is still crashed and cut off.
func (s *activitySweep) planTrials(recordings []*interruption.Report, second []string, limit int) []interruption.Trial {
	var stalls []interruption.Trial
	if s.Effort != Quick {
		harnessed := s.subject().Capabilities().Has(capability.Harnessed)
		stalls, recordings = interruption.ReserveStalls(recordings, harnessed, limit/5)
	}
	return lists.AppendNew(interruption.Plan(recordings, second, s.seed, limit-len(stalls)), stalls...)
}
