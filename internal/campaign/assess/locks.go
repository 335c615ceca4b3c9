package assess

import (
	"context"
	"fmt"
	"slices"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/interruption"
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
	s.try(ctx, stallsBeyond(stalled, recordings)...)
}

// stallsBeyond returns a trial for each recorded lock that is not listed, with the smallest backlog.
func stallsBeyond(sites []string, recordings []*interruption.Report) []interruption.Trial {
	return newStalls(&sites, recordings, interruption.StepKind.Locks)
}

// newStalls is like stallsBeyond for any kind of step, and adds the sites of its trials to the list.
func newStalls(
	sites *[]string, recordings []*interruption.Report, at func(interruption.StepKind) bool,
) (trials []interruption.Trial) {
	byBacklog := func(a, b *interruption.Report) int { return a.Backlog - b.Backlog }
	for _, r := range slices.SortedStableFunc(slices.Values(recordings), byBacklog) {
		for _, step := range r.Steps {
			if at(interruption.KindOf(step.Name)) && !slices.Contains(*sites, step.LockSite) {
				*sites = append(*sites, step.LockSite)
				trials = append(trials, interruption.Trial{
					Activity: r.Activity, Backlog: r.Backlog, Step: step.Name, Fault: interruption.Stall,
				})
			}
		}
	}
	return trials
}

// planTrials is [interruption.Plan]. In a harness, the stalls before sends and after unlocks replace the least valuable
// trials, up to a fifth of the limit.
func (s *activitySweep) planTrials(recordings []*interruption.Report, second []string, limit int) []interruption.Trial {
	if s.Effort == Quick || !s.subject().Capabilities().Has(capability.Harnessed) {
		return interruption.Plan(recordings, second, s.seed, limit)
	}
	stalls, rest := splitUnguarded(recordings)
	stalls = stalls[:min(len(stalls), limit/5)]
	return append(interruption.Plan(rest, second, s.seed, limit-len(stalls)), stalls...)
}

// splitUnguarded returns a stall for each send and then for each unlock, and the recordings without those steps. It
// prefers a lone write, whose entry the next leader replaces during the stall.
func splitUnguarded(recordings []*interruption.Report) (stalls []interruption.Trial, rest []*interruption.Report) {
	unguarded := func(step interruption.Step) bool { return interruption.KindOf(step.Name).Unguarded() }
	for _, r := range recordings {
		others := *r
		others.Steps = slices.DeleteFunc(slices.Clone(r.Steps), unguarded)
		rest = append(rest, &others)
	}
	write := slices.DeleteFunc(slices.Clone(recordings), func(r *interruption.Report) bool {
		return r.Activity != interruption.Write || r.Backlog > 0
	})
	var sites []string
	for _, at := range []func(interruption.StepKind) bool{
		interruption.StepKind.Dispatches, interruption.StepKind.Unguarded,
	} {
		stalls = append(stalls, newStalls(&sites, slices.Concat(write, recordings), at)...)
	}
	return stalls, rest
}
