package scenariotest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/fault"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

// This file checks that faults compose. The state is read from the simulation, and not from the record of faults.

// PairAction is one way to use an action in [CheckPairs].
type PairAction struct {
	// Text is the action with NODE for its target, and LEVEL for a strength from 2 to 9.
	Text string
	// applies reports whether the fault applies to a node with at least that strength. It is nil for an action without
	// a window.
	applies func(s *pairRun, id raftdef.NodeID, level int) bool
	// ends lists the verbs whose windows the action is documented to end.
	ends string
}

// Verb returns the action's key.
func (a PairAction) Verb() string { return a.Text[:strings.IndexByte(a.Text, ':')] }

const (
	percent = 10_000
	// bystander is the peer whose links to the target are inspected.
	bystander = raftdef.NodeID(3)
)

func pairActions() []PairAction {
	down := func(s *pairRun, id raftdef.NodeID, _ int) bool { return !s.world.Up(id) }
	idle := func(s *pairRun, id raftdef.NodeID, _ int) bool { return !s.world.Up(id) || s.world.Paused(id) }
	cut := func(s *pairRun, id raftdef.NodeID, _ int) bool { return !s.world.Connected(id, bystander) }
	link := func(holds func(l sim.Link, level int) bool) func(*pairRun, raftdef.NodeID, int) bool {
		return func(s *pairRun, id raftdef.NodeID, level int) bool { return holds(s.world.Link(id, bystander), level) }
	}
	tens := func(level int) time.Duration { return time.Duration(level) * 10 * time.Millisecond }
	return []PairAction{
		{Text: "crash: NODE", applies: down},
		{Text: "wipe: NODE", applies: down},
		{Text: "stop: NODE", applies: idle}, // a paused server handles the signal when it resumes
		{Text: "upgrade: NODE", applies: idle},
		{Text: "pause: NODE", applies: idle},
		{Text: "partition: [[NODE], rest]", applies: cut},
		{Text: "cut: {from: NODE}", applies: cut},
		{Text: "hold: {from: NODE}", applies: func(s *pairRun, id raftdef.NodeID, _ int) bool {
			return s.world.Holding(id, bystander)
		}},
		{Text: "network: {loss: LEVEL%}, on: NODE", applies: link(func(l sim.Link, level int) bool {
			return int(l.Loss) >= level*percent
		})},
		{Text: "network: {loss: LEVEL%, above: 20B}, on: NODE", applies: link(func(l sim.Link, level int) bool {
			return int(max(l.Loss, l.Some.Loss)) >= level*percent
		})},
		{Text: "network: {duplicate: LEVEL%}, on: NODE", applies: link(func(l sim.Link, level int) bool {
			return int(l.Duplicate) >= level*percent
		})},
		{Text: "network: {latency: LEVEL0ms}, on: NODE", applies: link(func(l sim.Link, level int) bool {
			return l.Latency.Min >= tens(level)
		})},
		{Text: "timeouts: {election: LEVELs..10s}, on: NODE", applies: func(s *pairRun, id raftdef.NodeID, _ int) bool {
			return s.run.Timeouts(id).ElectionMax == 10*time.Second
		}},
		{Text: "timers: {late: LEVEL0ms}, on: NODE", applies: func(s *pairRun, id raftdef.NodeID, level int) bool {
			return s.timers[id].Late.Max >= tens(level)
		}},
		{Text: "clock: {drift: LEVEL%}, on: NODE", applies: func(s *pairRun, id raftdef.NodeID, level int) bool {
			return s.drifts[id] >= int64(level*percent)
		}},
		{Text: "disk: {sync: LEVEL0ms}, on: NODE", applies: func(s *pairRun, id raftdef.NodeID, level int) bool {
			return s.world.Disk(id).SyncLatency.Min >= tens(level)
		}},
		{Text: "disk: {crash: LEVEL00}, on: NODE", applies: func(s *pairRun, id raftdef.NodeID, level int) bool {
			crashes := int(s.world.Disk(id).Crashes)
			return crashes > 0 && crashes <= level*100
		}},
		{Text: "disk: full, on: NODE", applies: func(s *pairRun, id raftdef.NodeID, _ int) bool {
			return s.world.Disk(id).Full
		}},
		{Text: "apply: LEVEL0ms, on: NODE", applies: func(s *pairRun, id raftdef.NodeID, _ int) bool {
			// The simulation does not know this setting, which the timeline derives from these faults.
			return slices.ContainsFunc(s.world.Faults().Settings(), func(f *fault.Fault) bool {
				return f.Kind == "apply" && slices.Contains(f.Nodes, id)
			})
		}},
		{Text: "restart: NODE", ends: "crash wipe stop upgrade"},
		{Text: "heal: all", ends: "partition cut"},
		{Text: "timeout: NODE"},
		{Text: "join: NODE"},
		{Text: "remove: NODE"},
		{Text: "move: NODE"},
		{Text: "snapshot: NODE"},
		{Text: "transfer: NODE"},
		{Text: "burst: 3"},
		{Text: "run: defrag, on: NODE"},
		{Text: "configure: {pre_vote: true}, on: NODE"},
		{Text: "await: {name: levelLEVEL, event: boot}"},
	}
}

// CheckPairs runs each selected pair of actions on one node, with random strengths and times that overlap in every
// way. A fault must apply throughout its window unless the other action ends it, and must not apply once both are
// over. It fails if pairActions lacks an action with a window. Any other takes part with the example of its row.
func CheckPairs(t *testing.T, under *subject.Subject, rounds int, selected func(a, b PairAction) bool) {
	actions := pairActions()
	for _, v := range script.Verbs() {
		if !slices.ContainsFunc(actions, func(a PairAction) bool { return a.Verb() == v.Key }) {
			require.False(t, v.Has(script.Undoable), "add the action %s to pairActions", v.Key)
			actions = append(actions, PairAction{Text: v.Key + ": " + v.Example})
		}
	}
	for i, a := range actions {
		for k, b := range actions {
			if a.applies == nil || !selected(a, b) {
				continue // an action without a window has nothing to check, but is the partner of all others
			}
			random := sim.NewStream(uint64(i*len(actions)+k), "pair")
			for range rounds {
				checkPair(t, under, random.Below(1<<32), [2]pairEntry{newPairEntry(a, random), newPairEntry(b, random)})
			}
		}
	}
}

// pairEntry is an action in a timeline. to equals from for an action without a window.
type pairEntry struct {
	PairAction
	level    int
	from, to time.Duration
}

const (
	// All times are multiples of pairGrid, so that windows often start or end together. The samples lie in between.
	pairGrid = 200 * time.Millisecond
	// pairStart leaves time for an election, and pairEnd follows every window.
	pairStart, pairEnd = 8 * pairGrid, 18 * pairGrid
	pairTarget         = raftdef.NodeID(2)
)

func newPairEntry(a PairAction, random *sim.Stream) pairEntry {
	from := pairStart + time.Duration(random.Below(4))*pairGrid
	e := pairEntry{PairAction: a, level: 2 + int(random.Below(8)), from: from, to: from}
	if a.applies != nil {
		e.to += time.Duration(1+random.Below(5)) * pairGrid
	}
	return e
}

func (e *pairEntry) String() string {
	action := strings.NewReplacer("NODE", pairTarget.String(), "LEVEL", fmt.Sprint(e.level)).Replace(e.Text)
	if e.applies == nil {
		return fmt.Sprintf("  - {at: %v, %s}\n", e.from, action)
	}
	return fmt.Sprintf("  - {during: %v..%v, %s}\n", e.from, e.to, action)
}

// pairRun is a run of a pair, with the settings for which the simulation has no accessor.
type pairRun struct {
	world  *sim.World
	run    *scenarios.Run
	timers [sim.MaxNodes + 1]sim.Timers
	drifts [sim.MaxNodes + 1]int64
}

func (s *pairRun) each(r *scenarios.Run, e *sim.Event) {
	s.run = r
	if e.Kind == sim.EventTimers {
		s.timers[e.Node] = e.Timers
	}
	if e.Kind == sim.EventClock {
		s.drifts[e.Node] = e.Clock.Drift
	}
}

func checkPair(t *testing.T, under *subject.Subject, seed uint64, pair [2]pairEntry) {
	text := fmt.Sprintf("duration: %v\ncluster: {nodes: 3}\nclients: {count: 1, rate: 10/s}\ntimeline:\n%v%v",
		pairEnd, &pair[0], &pair[1])
	file, err := scenarios.Parse("pair.yaml", []byte("name: pair\n"+text))
	require.NoError(t, err, text)
	var s pairRun
	var wrong []string
	samples := 0
	o := scenarios.Options{Subject: under, Each: s.each, Start: func(w *sim.World) {
		s.world = w
		for at := pairStart + pairGrid/2; at < pairEnd; at += pairGrid {
			w.At(at, func() {
				samples++
				wrong = append(wrong, s.check(&pair[0], &pair[1])...)
				wrong = append(wrong, s.check(&pair[1], &pair[0])...)
			})
		}
	}}
	r := file.Run(seed, o)
	require.NotContains(t, []scenarios.Verdict{scenarios.Violation, scenarios.Error}, r.Verdict, "%s\n%s", r.Line(), text)
	require.EqualValues(t, (pairEnd-pairStart)/pairGrid, samples, text)
	require.Empty(t, wrong, "seed %d\n%s", seed, text)
	for _, f := range s.world.Faults().All() {
		require.NotEqual(t, fault.Code, f.Origin, "no entry accounts for this change: %s\n%s", f.Text, text)
	}
}

// check compares the state of an entry's fault with its window.
func (s *pairRun) check(e, other *pairEntry) []string {
	if e.applies == nil {
		return nil
	}
	now, applies := s.world.Now(), e.applies(s, pairTarget, e.level)
	overridden := slices.Contains(strings.Fields(other.ends), e.Verb()) && other.from < now
	// A node that has stopped by itself stays down.
	halted := other.Text == "disk: full, on: NODE" && !s.world.Up(pairTarget)
	switch {
	case e.from < now && now < e.to && !overridden && !applies:
		return []string{fmt.Sprintf("at %v, %s does not apply", now, e.Verb())}
	case now > max(e.to, other.to) && !halted && applies:
		return []string{fmt.Sprintf("at %v, %s still applies", now, e.Verb())}
	case overridden && other.from > e.from && applies:
		return []string{fmt.Sprintf("at %v, %s applies although %s has ended it", now, e.Verb(), other.Verb())}
	}
	return nil
}
