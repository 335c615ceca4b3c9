package shrink

import (
	"cmp"
	"math"
	"slices"
	"time"

	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

// Any Raft misses an expectation under a fault that is harsh enough, such as one that never ends, and it does so with
// the original's code. A candidate must therefore ask no more of the cluster than the scenario that it replaces. The
// times are taken from the runs, because a file does not say when an await completes or a condition is met.

// never is the end of a fault that has none.
const never = time.Duration(math.MaxInt64)

// roundingSlack is how much harsher a time may get. Without it, no random time could be rounded to milliseconds.
const roundingSlack = time.Millisecond

// lateStart stands for the entry of a span in which a node of `cluster.late` has yet to start.
const lateStart = -2

// span is the time for which an entry was in force at one node. An operation, such as a join, never ends, unless it
// leaves a node down until a restart.
type span struct {
	// entry identifies the entry across candidates; see [shrinker.parseCandidate].
	entry      int
	start, end time.Duration
	// work is the result of [shrinker.workOf].
	work time.Duration
}

// window is the time that an expectation covers. A deadline ends a window that starts with the run.
type window struct {
	from, to time.Duration
	// due is the time by which the cluster must have recovered from earlier faults, or 0.
	due time.Duration
	// settles is set if the check may go on after to, which is then the scenario's duration.
	settles bool
}

// exposure relates the faults of a run to the expectation that it has missed.
type exposure struct {
	window
	// spans is sorted by start.
	spans []span
	// firstLeader is the time of the first election, or never.
	firstLeader time.Duration
}

// missesExpectation reports whether the failure depends on how harsh the faults are. The progress check does not: it
// heals a quorum first, and waits as long as the settings need.
func (s *shrinker) missesExpectation() bool {
	return s.guard != nil && s.want.property != script.Progress
}

// isNoHarsher reports whether a failing run is no harder on its expectation than the current scenario's run.
func (s *shrinker) isNoHarsher(f scenarios.File, res *scenarios.Result) bool {
	if !s.missesExpectation() {
		return true
	}
	// Without its chosen leader, a fault of a follower would hit the leader in some seeds.
	if choosesLeader(s.now.Scenario) && !choosesLeader(f.Scenario) && len(faultKinds(f.Scenario)) > 0 {
		return false
	}
	current := s.exposureOf(s.now, s.seed)
	return current == nil || s.exposureOf(f, res.Seed).within(current)
}

// choosesLeader reports whether a scenario starts with a forced timeout.
func choosesLeader(sc *script.Scenario) bool {
	return slices.ContainsFunc(sc.Timeline, func(e script.Entry) bool {
		_, forces := e.Action.(script.FireTimeout)
		return forces && e.Trigger.Kind == script.At && e.Trigger.From == 0
	})
}

// parseCandidate parses the text of a scenario that was derived from the current one. Parsing gives the entries new
// positions, so it also records which entry of the guard's first scenario each of them stems from.
func (s *shrinker) parseCandidate(c *script.Scenario, text []byte) (scenarios.File, error) {
	if s.missesExpectation() && s.guard.origins[string(text)] == nil {
		entries := slices.Clone(c.Timeline)
		sortTimeline(entries)
		origins := make([]int, len(entries))
		for i, e := range entries {
			samePlace := func(current script.Entry) bool { return current.Position == e.Position }
			origins[i] = s.guard.originOf(s.now, slices.IndexFunc(s.now.Scenario.Timeline, samePlace))
		}
		s.guard.origins[string(text)] = origins
	}
	return s.parse(text)
}

// originOf returns the identity of a file's entry. The index -1, of an added entry, stays as it is.
func (g *guard) originOf(f scenarios.File, entry int) int {
	if origins := g.origins[string(f.Source)]; origins != nil && entry >= 0 {
		return origins[entry]
	}
	return entry
}

// exposureOf repeats a failing run. It returns nil if no item of `expect` has failed.
func (s *shrinker) exposureOf(f scenarios.File, seed uint64) *exposure {
	q := about(askWatch, f, seed)
	if x, known := s.guard.exposures[q]; known {
		return x
	}
	w := s.watchRun(f, seed)
	var x *exposure
	for _, e := range f.Scenario.Expect {
		if e.Position.Line == w.result.Fields.Line { // a candidate is formatted, with one check in each item
			x = &exposure{windowOf(f.Scenario, e.Want, &w), s.spansOf(f, w.started), w.firstLeader}
		}
	}
	s.guard.exposures[q] = x
	return x
}

// within reports whether each fault has a counterpart in another exposure that is at least as harsh, and the cluster
// has as much time to start and to recover. x may be nil.
func (x *exposure) within(other *exposure) bool {
	if x == nil || x.recovery() < other.recovery()-roundingSlack {
		return false
	}
	if x.isStarting(x.from) && !other.isStarting(other.from) {
		return false
	}
	left := slices.Clone(other.spans)
	for _, mine := range x.spans {
		k := slices.IndexFunc(left, func(theirs span) bool { return x.matches(mine, other, theirs) })
		if k < 0 {
			return false
		}
		left = slices.Delete(left, k, k+1)
	}
	return true
}

// matches reports whether a fault lies to its window as its counterpart does. If it ends in time, it must also last no
// longer, and leave as much time before the next fault. A join keeps the time that it had for its work.
func (x *exposure) matches(mine span, other *exposure, theirs span) bool {
	if mine.entry != theirs.entry || x.place(mine) != other.place(theirs) {
		return false
	}
	if x.isStarting(mine.start) && !other.isStarting(theirs.start) {
		return false
	}
	left, needed := x.to-mine.start, min(other.to-theirs.start, mine.work)
	if needed > 0 && left < needed-roundingSlack {
		return false
	}
	if mine.end >= x.to {
		return true
	}
	longer := mine.end-mine.start > theirs.end-theirs.start+roundingSlack
	return !longer && x.pauseAfter(mine) >= other.pauseAfter(theirs)-roundingSlack
}

// isStarting reports whether the cluster has yet to elect its first leader. If a fault or a window moved there, a
// failover could shrink to a slow start.
func (x *exposure) isStarting(at time.Duration) bool { return at <= x.firstLeader }

// place says on which side of each end of a window a fault starts and ends.
type place struct {
	startsBefore, endsBefore bool
	startsInTime, endsInTime bool
	outlastsRun              bool
}

func (w window) place(s span) place {
	return place{
		startsBefore: s.start < w.from,
		endsBefore:   s.end <= w.from,
		startsInTime: s.start < w.to,
		endsInTime:   s.end < w.to, // a fault that ends at a deadline was in force until then
		outlastsRun:  w.settles && s.end > w.to,
	}
}

// recovery returns the time from the last start or end of a fault until the expectation is due, or never if there is
// no such fault.
func (x *exposure) recovery() time.Duration {
	least := never
	for _, s := range x.spans {
		if s.start < x.due {
			least = min(least, x.due-s.start)
		}
		if s.end <= x.due && s.end < x.to {
			least = min(least, x.due-s.end)
		}
	}
	return least
}

// pauseAfter returns the time from the end of a fault to the start of the next one that can matter, or never.
func (x *exposure) pauseAfter(s span) time.Duration {
	for _, next := range x.spans {
		if s.end <= next.start && next.start < x.to {
			return next.start - s.end
		}
	}
	return never
}

// windowOf returns the window of an expectation that a run has missed.
func windowOf(sc *script.Scenario, want script.Want, w *watched) window {
	if after, relative := want.(script.After); relative {
		want = failedRound(sc, after, w)
	}
	switch p := script.PeriodOf(want); {
	case p.To > 0:
		return window{from: p.From, to: p.To, due: p.From}
	case !p.By.End:
		return window{to: p.By.At, due: p.By.At}
	}
	return window{to: sc.Duration, settles: true}
}

// failedRound returns, with absolute times, the first round of a relative expectation that was open at the failure.
func failedRound(sc *script.Scenario, after script.After, w *watched) script.Want {
	want := after.Want
	rounds := after.Rounds(sc.Timeline)
	for _, c := range w.completions {
		if !slices.ContainsFunc(rounds, func(round script.After) bool { return round.Await == c.Name }) {
			continue
		}
		var last time.Duration
		want, last = after.From(c.At, sc.Duration)
		if last >= inFile(&w.result, w.result.At) {
			break
		}
	}
	return want
}

// spansOf returns the spans of the late nodes, and of the entries that have started and do more than wait, add load or
// repair.
func (s *shrinker) spansOf(f scenarios.File, started []scenarios.Started) (spans []span) {
	sc := f.Scenario
	byTime := func(a, b scenarios.Started) int { return cmp.Compare(a.At, b.At) }
	started = slices.SortedStableFunc(slices.Values(started), byTime)
	for n := sc.Cluster.Nodes - sc.Cluster.Late + 1; n <= sc.Cluster.Nodes; n++ {
		spans = append(spans, span{entry: lateStart, end: undoneAt(sc, started, script.Crash{}, raftdef.NodeID(n))})
	}
	for i, st := range started {
		e := &sc.Timeline[st.Entry]
		if p := script.PropertiesOf(e.Action.Verb()); p.Passive || p.Repairs {
			continue
		}
		ids := st.Nodes
		if len(ids) == 0 { // a fault of links
			ids = []raftdef.NodeID{raftdef.None}
		}
		for _, id := range ids {
			end := min(plannedEnd(sc, &st), undoneAt(sc, started[i+1:], e.Action, id))
			spans = append(spans, span{
				entry: s.guard.originOf(f, st.Entry), start: st.At, end: end, work: s.workOf(sc, e.Action),
			})
		}
	}
	return spans
}

// workOf returns the time that a correct Raft may need for an action before the duration ends, or 0. An expected join
// can finish while the cluster settles, unless `liveness` then isolates the nodes outside a quorum.
func (s *shrinker) workOf(sc *script.Scenario, action script.Action) time.Duration {
	_, joins := action.(script.Join)
	isolates := slices.ContainsFunc(sc.Expect, func(e script.Expectation) bool {
		_, ok := e.Want.(script.Liveness)
		return ok
	})
	if joins && isolates && s.want.property == script.MembersAgree {
		return progressBound(sc)
	}
	return 0
}

// undoneAt returns the time of the first of some later entries that ends an action at a node, or never.
func undoneAt(sc *script.Scenario, later []scenarios.Started, action script.Action, id raftdef.NodeID) time.Duration {
	for _, st := range later {
		if undoes(&sc.Timeline[st.Entry], &st, action, id) {
			return st.At
		}
	}
	return never
}

// plannedEnd returns the end that an entry has from its own trigger.
func plannedEnd(sc *script.Scenario, st *scenarios.Started) time.Duration {
	switch t := sc.Timeline[st.Entry].Trigger; {
	case st.EndedEarly > 0:
		return st.EndedEarly
	case t.Kind == script.During:
		return t.To
	case t.For > 0:
		return min(st.At+t.For+st.ExtraFor, sc.Duration)
	}
	return never
}

// undoes reports whether an entry ends an earlier action at a node: it heals the links, restarts the node, or replaces
// the setting for good.
func undoes(e *script.Entry, st *scenarios.Started, earlier script.Action, id raftdef.NodeID) bool {
	sameNode := id == raftdef.None || slices.Contains(st.Nodes, id)
	_, restarts := e.Action.(script.Restart)
	switch a := earlier.(type) {
	case script.Partition, script.Cut:
		_, heals := e.Action.(script.Heal)
		return heals
	case script.Crash, script.Stop, script.Pause:
		return restarts && sameNode
	case script.Join:
		return a.Down && restarts && sameNode
	}
	replaces := e.Action.Verb() == earlier.Verb() && script.VerbOf(earlier).Has(script.Lasting)
	forGood := !e.Trigger.Ends() && st.At > 0 // entries at 0s only set the cluster up
	return replaces && sameNode && forGood
}
