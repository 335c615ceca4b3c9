package verdict_test

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/observe"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/failure"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/script"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/sim"
)

// planted is a finding that a test reports at an event, as if a check had made it.
type planted struct {
	event  uint64
	kind   *failure.Kind
	origin failure.Origin
}

func (p planted) String() string {
	return fmt.Sprintf("%s/%s (origin %d) at event %d", p.kind.Check, p.kind.Code, p.origin, p.event)
}

// plantable has a finding of every origin, and of every group of checks that an earlier failure can end.
var plantable = []planted{
	{kind: failure.Lookup("election-safety", "two-leaders"), origin: failure.FromState},
	{kind: failure.Lookup("log-matching", "prefixes-differ"), origin: failure.FromState},
	{kind: failure.VoteLost, origin: failure.FromWire},
	{kind: failure.CommittedByMinority, origin: failure.FromWire},
	{kind: failure.CommandsDiffer, origin: failure.FromService},
	{kind: failure.Halt, origin: failure.FromExit},
	{kind: failure.TestFailed, origin: failure.FromReport},
	{kind: failure.Panic, origin: failure.FromAbort},
	{kind: failure.MessageStorm, origin: failure.FromAbort},
	{kind: failure.Lookup(script.Promises, "election-late"), origin: failure.FromTimer},
	{kind: failure.Lookup(script.Progress, "no-campaign"), origin: failure.FromOutcome},
	{kind: failure.TooFew, origin: failure.FromOutcome},
	{kind: failure.ReplicasDiffer, origin: failure.FromOutcome},
	{kind: failure.WrongRead, origin: failure.FromOutcome},
}

// position is an event and its time.
type position struct {
	event uint64
	at    time.Duration
}

// ending is one run of the property test.
type ending struct {
	options scenarios.Options
	plants  []planted
	// stopAt is where a stop is requested. each, if set, is called before every event.
	stopAt position
	each   func(*scenarios.Run, *sim.Event)

	// The rest is what the run has done. last is its final position, and reported the plants that it has reached.
	last               position
	reported           []planted
	requested, aborted bool
	complete           bool
}

var policies = map[string]func(*ending){
	"default":   func(*ending) {},
	"all known": func(e *ending) { e.options.Continue = script.Properties() },
	"first known": func(e *ending) {
		e.options.Continue = []string{e.plants[0].kind.Check + "/" + e.plants[0].kind.Code}
	},
	"last selected":   func(e *ending) { e.options.Failure = e.plants[len(e.plants)-1].kind.Check },
	"none selected":   func(e *ending) { e.options.Failure = "api/never-occurs" },
	"first unchecked": func(e *ending) { e.options.Without = e.plants[0].kind.Check },
}

var stops = map[string]func(*ending){
	"none": func(*ending) {},
	"event": func(e *ending) {
		e.options.StopAtEvent = e.stopAt.event
		e.onStopEvent(func(*scenarios.Run) {})
	},
	"hook": func(e *ending) { e.onStopEvent(func(r *scenarios.Run) { r.World().Stop() }) },
	"time": func(e *ending) { e.options.StopAt = e.stopAt.at },
	"advance": func(e *ending) {
		e.options.Advance = func(w *sim.World, t time.Duration) bool {
			w.RunUntil(min(t, e.stopAt.at))
			e.requested = e.requested || t > e.stopAt.at
			return t <= e.stopAt.at
		}
	},
	"cancel": func(e *ending) {
		e.options.Canceled = func() error {
			if e.last.event < e.stopAt.event {
				return nil
			}
			e.requested = true
			return errors.New("canceled")
		}
	},
}

func (e *ending) onStopEvent(stop func(*scenarios.Run)) {
	e.each = func(r *scenarios.Run, event *sim.Event) {
		if uint64(event.ID) == e.stopAt.event {
			e.requested = true
			stop(r)
		}
	}
}

// run executes a seed, and checks during the run that it ends when it must and that its phase never goes back.
func (e *ending) run(t *testing.T, file scenarios.File, seed uint64) scenarios.Result {
	var phase int
	var wrong string
	o := e.options
	o.Each = func(r *scenarios.Run, event *sim.Event) {
		if verdict.Phase(r) < phase {
			wrong = fmt.Sprintf("phase %d follows phase %d", verdict.Phase(r), phase)
		}
		if (e.aborted || e.requested) && r.Now() > e.last.at { // one step of the simulator may have several events
			wrong = fmt.Sprintf("event %d follows an abort or a stop", event.ID)
		}
		phase, e.last = verdict.Phase(r), position{uint64(event.ID), r.Now()}
		for _, p := range e.plants {
			if p.event == e.last.event && r.Watch().Judges(p.kind.Check) && r.Watch().Finding() == nil {
				e.reported, e.aborted = append(e.reported, p), e.aborted || p.origin == failure.FromAbort
				r.Watch().Found(observe.Finding{
					Property: p.kind.Check, Code: p.kind.Code, Origin: p.origin, Event: p.event, At: r.Now(),
				})
			}
		}
		if e.each != nil {
			e.each(r, event)
		}
	}
	o.AtEnd = func(r *scenarios.Run) { e.complete = verdict.Complete(r) }
	result := file.Run(seed, o)
	require.Empty(t, wrong)
	return result
}

func listsGap(r *scenarios.Result, check string) bool {
	return slices.ContainsFunc(r.NotJudged, func(line string) bool { return strings.HasPrefix(line, check+": ") })
}

func reportsCheck(r *scenarios.Result, check string) bool {
	has := func(f verdict.Failure) bool { return f.Property == check }
	return r.Property == check || slices.ContainsFunc(r.Others, has) || slices.ContainsFunc(r.Deviations, has)
}

// verify checks a result. whole is the same run without plants and stops, and end its last position.
func (e *ending) verify(r, whole *scenarios.Result, end position) error {
	o := &e.options
	unchanged := len(e.reported) == 0 && o.Without == "" // otherwise the run may end before StopAt
	stopped := e.requested || unchanged && o.StopAt != 0 && o.StopAt < end.at
	switch {
	case r.Verdict == scenarios.Error:
		return errors.New("the run has an error")
	case r.Verdict == scenarios.Pass && (stopped || e.aborted || !e.complete):
		return errors.New("a run that was cut short passes")
	case len(e.reported) == 0 && stopped && r.Verdict != scenarios.Stopped:
		return errors.New("a stop has caused a failure")
	case unchanged && !stopped && o.StopAt == 0 && r.Verdict != scenarios.Pass:
		return errors.New("the policy has changed the verdict of a run without a failure")
	case r.Verdict != scenarios.Violation:
		return nil
	}
	for _, p := range e.reported {
		if check := p.kind.Check; slices.Contains(whole.Checked, check) && !reportsCheck(r, check) && !listsGap(r, check) {
			return fmt.Errorf("%v is hidden, but its check is not listed", p)
		}
	}
	if stopped || o.StopAt != 0 || len(o.Continue) < len(script.Properties()) {
		return nil
	}
	// Every failure is known, so a campaign would accept this run.
	for _, check := range whole.Checked {
		made := slices.Contains(r.Checked, check)
		if reportsCheck(r, check) || listsGap(r, check) {
			continue
		}
		// An expectation may have been met before an abort. Every other check lasts until the end.
		isExpectation := func(o obligation.Obligation) bool { return o.Check == check && o.Kind == obligation.Expectation }
		if !made || e.aborted && !whole.Obligations.Has(isExpectation) {
			return fmt.Errorf("%s was not checked to the end, but is not listed", check)
		}
	}
	return nil
}

// endsWithChecks has expectations of the end that wait, and that a stop must not turn into failures.
const endsWithChecks = "duration: 1s\ncluster: {nodes: 3}" + scenariotest.Clients + `
timeline: [{at: 950ms, partition: [[leader], rest]}]
expect: [{by: 900ms, leader: elected}, {by: end, leader: elected}, {by: end, commits: ">= 1"}, history: linearizable]`

func TestEveryWayToEndARun(t *testing.T) {
	files := map[string]scenarios.File{"checks": scenariotest.Parse(t, endsWithChecks)}
	for _, name := range []string{"fuzz", "fuzz-timeouts", "rules/one-vote-per-term", "cases/election"} {
		file, err := scenarios.Load(name)
		require.NoError(t, err)
		files[name] = file
	}
	seeds := uint64(2)
	if tier.Includes(t, tier.CI) {
		seeds = 6
	}
	for name, file := range files {
		for seed := uint64(1); seed <= seeds; seed++ {
			t.Run(fmt.Sprint(name, "/", seed), func(t *testing.T) {
				t.Parallel()
				testEndings(t, file, seed)
			})
		}
	}
}

func testEndings(t *testing.T, file scenarios.File, seed uint64) {
	var phases [][]position
	first := ending{each: func(r *scenarios.Run, event *sim.Event) {
		for len(phases) <= verdict.Phase(r) {
			phases = append(phases, nil)
		}
		phases[len(phases)-1] = append(phases[len(phases)-1], position{uint64(event.ID), max(r.Now(), 1)})
	}}
	whole := first.run(t, file, seed)
	require.Equal(t, scenarios.Pass, whole.Verdict, whole.Line())
	phases = slices.DeleteFunc(phases, func(events []position) bool { return len(events) == 0 })

	// Most events belong to the timeline, so each phase gets the same chance, and its last event a further one.
	random := rand.New(rand.NewPCG(seed, 0))
	choose := func() position {
		events := phases[random.IntN(len(phases))]
		return events[min(random.IntN(len(events)+len(events)/4+1), len(events)-1)]
	}
	for _, policy := range slices.Sorted(maps.Keys(policies)) {
		for _, stop := range slices.Sorted(maps.Keys(stops)) {
			counts := []int{0, 1 + random.IntN(3)}
			if stop == "none" { // only these runs can show a failure that hides another to the end
				counts = []int{0, 1, 2, 2, 3, 3, 3}
			}
			for _, count := range counts {
				e := ending{stopAt: choose()}
				for range max(count, 1) {
					p := plantable[random.IntN(len(plantable))]
					p.event = choose().event
					e.plants = append(e.plants, p)
				}
				slices.SortStableFunc(e.plants, func(a, b planted) int { return cmp.Compare(a.event, b.event) })
				policies[policy](&e)
				stops[stop](&e)
				e.plants = e.plants[:count]
				r := e.run(t, file, seed)
				require.NoError(t, e.verify(&r, &whole, first.last), "policy %s, stop %s at %v, findings %v: %s\n%s",
					policy, stop, e.stopAt, e.plants, r.Line(), strings.Join(r.NotJudged, "\n"))
			}
		}
	}
}

// The first expectation waits for the idle cluster to notice its partition. The second is not met until then.
func TestStopDuringAnExpectationFailsNoLaterOne(t *testing.T) {
	file := scenariotest.Parse(t, `duration: 1s
cluster: {nodes: 3}
timeline:
  - {at: 0s, timeout: n1}
  - {at: 100ms, timeouts: {election: 1500ms..2s}}
  - {at: 400ms, partition: [[leader], rest]}
expect: [{by: end, leader: elected}, {elections: ">= 2"}]`)
	var inExpectations []uint64
	whole := file.Run(1, scenarios.Options{Each: func(r *scenarios.Run, e *sim.Event) {
		if verdict.Checking(r) {
			inExpectations = append(inExpectations, uint64(e.ID))
		}
	}})
	require.Equal(t, scenarios.Pass, whole.Verdict, whole.Line())
	require.NotEmpty(t, inExpectations)
	for _, event := range inExpectations[:min(len(inExpectations), 10)] {
		r := file.Run(1, scenarios.Options{StopAtEvent: event})
		require.Equal(t, scenarios.Stopped, r.Verdict, "at event %d: %s", event, r.Line())
	}
}

func TestStoppedRunWithItsExpectedViolationIsNoPass(t *testing.T) {
	const text = "duration: 1s\nexpect: [violates: assertion]"
	o := reporting("a")
	require.Equal(t, scenarios.Pass, scenariotest.Play(t, text, o).Verdict)
	o.StopAt = 500 * time.Millisecond
	require.Equal(t, scenarios.Stopped, scenariotest.Play(t, text, o).Verdict, "another failure might still follow")
	r := scenariotest.Play(t, "duration: 1s\nexpect: [violates: assertion/a]", o)
	require.Equal(t, scenarios.Pass, r.Verdict, "the violation has ended the run before the stop")
}

func TestStopInTheLastCallbackIsNoPass(t *testing.T) {
	o := scenarios.Options{Script: func(r *scenarios.Run) { r.OnEnd(r.World().Stop) }}
	require.Equal(t, scenarios.Stopped, scenariotest.Play(t, withHistory, o).Verdict)
}

func TestExplainCallsNoObserver(t *testing.T) {
	calls := 0
	o := reporting("a", "b")
	o.Log = func(time.Duration, raftdef.NodeID, string) { calls++ }
	o.Trace = func(*sim.Event) { calls++ }
	o.Each = func(*scenarios.Run, *sim.Event) { calls++ }
	o.Observe = func(*scenarios.Run) { calls++ }
	o.AtEnd = func(*scenarios.Run) { calls++ }
	o.Abstract = func(uint64) { calls++ }
	o.Continued = func(verdict.Failure) { calls++ }
	require.NotEmpty(t, scenariotest.Parse(t, withHistory).Explain(1, o).Summary)
	require.Zero(t, calls)
}
