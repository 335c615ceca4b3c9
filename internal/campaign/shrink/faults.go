package shrink

import (
	"slices"
	"strings"

	"raftsim/internal/model/script"
	"raftsim/scenarios"
)

// A kind of fault is named by the verb of its action. The scenario's own lossy network counts as networkKind.
// Only [FindNeeds] removes the setting syncKind.
const networkKind, syncKind = "network", "disk_sync"

// causeSeeds is the most seeds that are tried to see whether a failure can do without a kind of fault. With
// [controlFailures], it gives a cause to a failure of about one seed in eight, at the cost of a CPU second or less.
const causeSeeds = 30

// faultKinds returns the kinds of fault in a scenario, sorted.
func faultKinds(sc *script.Scenario) []string {
	var kinds []string
	if sc.Network != (script.Network{Latency: sc.Network.Latency}) {
		kinds = append(kinds, networkKind)
	}
	for _, e := range sc.Timeline {
		if p := script.PropertiesOf(e.Action.Verb()); !p.Passive && !p.Repairs {
			kinds = append(kinds, e.Action.Verb())
		}
	}
	slices.Sort(kinds)
	return slices.Compact(kinds)
}

// withoutKind returns a scenario without one kind of fault. ok is false if the rest is not a valid scenario.
func withoutKind(sc *script.Scenario, kind string) (f scenarios.File, ok bool) {
	f, err := scenarios.Parse(shrunkPath, script.Format(dropKinds(sc, kind)))
	return f, err == nil
}

func dropKinds(sc *script.Scenario, kinds ...string) *script.Scenario {
	c := clone(sc)
	c.Timeline = slices.DeleteFunc(c.Timeline, func(e script.Entry) bool {
		return slices.Contains(kinds, e.Action.Verb())
	})
	if slices.Contains(kinds, networkKind) {
		c.Network = script.Network{Latency: c.Network.Latency}
	}
	if slices.Contains(kinds, syncKind) {
		c.Cluster.DiskSync = script.DurationRange{}
	}
	return c
}

// recurs reports whether a scenario has the original's failure with a seed, whatever its cause.
func (s *shrinker) recurs(f scenarios.File, seed uint64) bool {
	res := s.run(f, seed)
	return s.same(&res)
}

// findCauses records the kinds of fault without which the failure does not occur. It finds none while the failure is
// rare, or each of two kinds is enough alone, so it is called again after entries have been removed.
//
// A violation that is seen in the event of the bug has no such cause: its code names the bug, and any fault that leads
// there reproduces it. Neither has a state machine's failure that also occurs without Raft.
func (s *shrinker) findCauses() {
	if s.immediate || s.result.Fields.Steps != "" || len(s.causes) > 0 {
		return
	}
	recurs := func(f scenarios.File, offset uint64) bool { return s.recurs(f, s.seed+offset) }
	t := newTrial(s.causeSeeds(), func(offset uint64) bool { return !s.spent() && recurs(s.now, offset) })
	if t.tooRare() && s.causeSeeds() > 0 {
		return
	}
	s.causes = slices.DeleteFunc(faultKinds(s.now.Scenario), func(kind string) bool {
		f, ok := withoutKind(s.now.Scenario, kind)
		mayRecur := func(offset uint64) bool { return s.spent() || recurs(f, offset) }
		return !ok || mayRecur(0) || !t.confirms(mayRecur)
	})
}

// causeSeeds returns 0 if the budget allows no control. The causes then only restrict the search.
func (s *shrinker) causeSeeds() uint64 {
	if s.brief {
		return 0
	}
	return min(causeSeeds, s.o.Runs/100)
}

// hasCauses reports whether a scenario still has every kind of fault that caused the original failure.
func (s *shrinker) hasCauses(sc *script.Scenario) bool {
	kinds := faultKinds(sc)
	return !slices.ContainsFunc(s.causes, func(kind string) bool { return !slices.Contains(kinds, kind) })
}

// needsCauses reports whether a failing run stops failing without any one of those kinds.
func (s *shrinker) needsCauses(f scenarios.File, seed uint64) bool {
	return !slices.ContainsFunc(s.causes, func(kind string) bool {
		less, ok := withoutKind(f.Scenario, kind)
		return !ok || s.recurs(less, seed)
	})
}

// describeCauses returns the sentence about the kinds of fault for a minimal file's header, if there are any.
func describeCauses(kinds []string) []string {
	if len(kinds) == 0 {
		return nil
	}
	return []string{"As in the original run, the failure needs: " + strings.Join(kinds, ", ") + "."}
}
