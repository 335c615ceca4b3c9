package shrink_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/shrink"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/model/script"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
	"raftsim/sim"
)

// observed is what the simulation itself shows of a run's faults, whatever the timeline says.
type observed struct {
	// The cluster was disturbed between first and last, and longest is the longest period of that.
	first, last, longest time.Duration
	firstLeader          time.Duration
	// due is the deadline of the scenario's timed expectation, or the start of its window.
	due time.Duration
}

// observeFaults runs a scenario to its end, without its expectations.
func observeFaults(sc *script.Scenario, seed uint64) (o observed) {
	unchecked := *sc
	unchecked.Expect = nil
	var previous, since time.Duration
	each := func(r *scenarios.Run, e *sim.Event) {
		switch {
		case e.At > sc.Duration || e.At == previous:
		case isDisturbed(r):
			if o.last == 0 {
				o.first = previous
			}
			o.last = e.At
			o.longest = max(o.longest, e.At-since)
		default:
			since = e.At
		}
		if r.Watch().Elections == 0 {
			o.firstLeader = e.At
		}
		previous = e.At
	}
	atEnd := func(r *scenarios.Run) {
		timed := func(e script.Expectation) bool { return script.CheckOf(e.Want).Takes("by") }
		want := sc.Expect[slices.IndexFunc(sc.Expect, timed)].Want
		period := script.PeriodOf(script.Unwrap(want))
		o.due = max(period.From, period.By.At)
		for _, c := range verdict.Completions(r) {
			if after, _ := want.(script.After); after.Await == c.Name {
				o.due += c.At
			}
		}
	}
	scenarios.File{Scenario: &unchecked}.Run(seed, scenarios.Options{Each: each, AtEnd: atEnd})
	return o
}

func isDisturbed(r *scenarios.Run) bool {
	for _, n := range r.Watch().Nodes() {
		stopped := !n.Up || r.World().Paused(n.ID)
		hurried := r.Timeouts(n.ID).ElectionMax != r.Scenario().Cluster.ElectionTimeout.Max
		cutOff := n.ID != 1 && !r.World().Connected(1, n.ID)
		if stopped || hurried || cutOff {
			return true
		}
	}
	return false
}

// earlyFailingSeed returns one of the first seeds with which a file fails.
func earlyFailingSeed(f scenarios.File) (seed uint64, found bool) {
	for seed := uint64(1); seed <= 20; seed++ {
		if f.Run(seed, scenarios.Options{}).Verdict == scenarios.Violation {
			return seed, true
		}
	}
	return 0, false
}

// Each generated file asks whether the cluster recovers from a fault that ends shortly before the expectation is due.
func TestFaultStillEndsInTime(t *testing.T) {
	const (
		noElection = `{during: {due}..4s, elections: 0}`
		elected    = `{by: {due}, leader: elected}`
	)
	faults := []struct{ action, repair, expect string }{
		{"timeouts: {election: 5ms..20ms}", "timeouts: {election: 150ms..300ms}", noElection},
		{"partition: [[n1], rest]", "heal: all", noElection},
		{"partition: [[n1], [n2], [n3]]", "heal: all", elected},
		{"crash: [n1, n2]", "restart: [n1, n2]", elected},
		{"crash: all", "restart: all", `{during: {due}..4s, leaderless: "< 10ms"}`},
	}
	for i, form := range []struct{ name, timeline string }{
		{"during", "{during: {start}..{end}, {action}}"},
		{"for", "{at: {start}, for: {length}, {action}}"},
		{"random length", "{at: {start}, for: 500ms..{length}, {action}}"},
		{"after", "{at: 600ms, await: {name: a, event: commit}}, {after: a, delay: {delay}, for: {length}, {action}}"},
		{"until", "{during: {start}..4s, until: a, {action}}, {at: {end}, await: {name: a}}"},
		{"repeat", "{repeat: 2, every: {delay}, timeline: [{at: 600ms, for: {length}, {action}}]}"},
		{"repair", "{at: {start}, {action}}, {at: {end}, {repair}}"},
		{"relative", "{at: {start}, await: {name: x}}, {after: x, for: {length}, {action}}"},
	} {
		t.Run(form.name, func(t *testing.T) {
			random := rand.New(rand.NewPCG(7, uint64(i)))
			ms := func(low, high int) time.Duration { return time.Duration(low+random.IntN(high-low)) * time.Millisecond }
			want := 1
			if tier.Includes(t, tier.CI) {
				want = len(faults)
			}
			for attempt, shrunk := 0, 0; shrunk < want; attempt++ {
				require.Less(t, attempt, 100, "too few generated scenarios fail")
				fault := faults[(i+shrunk)%len(faults)]
				start, length, gap := ms(1500, 1900), ms(600, 850), ms(20, 150)
				due, expect := start+length+gap, fault.expect
				if form.name == "relative" {
					due, expect = length+gap, "{after: x, "+strings.Replace(expect[1:], "..4s", "..2s", 1)
				}
				text := "name: generated\nduration: 4s\nclients: {count: 1}\ntimeline: [" + form.timeline + "]\n" +
					"expect: [" + expect + "]\n"
				f := parse(t, strings.NewReplacer(
					"{action}", fault.action, "{repair}", fault.repair, "{start}", start.String(),
					"{end}", (start+length).String(), "{length}", length.String(), "{due}", due.String(),
					"{delay}", (start-600*time.Millisecond).String(),
				).Replace(text))
				seed, fails := earlyFailingSeed(f)
				if !fails {
					continue
				}
				before := observeFaults(f.Scenario, seed)
				if before.last >= before.due {
					continue
				}
				m, err := shrink.Shrink(f, seed, shrink.Options{Runs: 400})
				require.NoError(t, err)
				for seed := range m.Seeds.All() {
					requireNoHarsher(t, before, observeFaults(m.Scenario, seed), fmt.Sprintf("%s\n%s", f.Source, m.Format()))
				}
				shrunk++
			}
		})
	}
}

func requireNoHarsher(t *testing.T, before, after observed, files string) {
	t.Helper()
	const rounding = 2 * time.Millisecond
	require.NotZero(t, after.last, "no fault is left:\n%s", files)
	require.LessOrEqual(t, after.last, after.due, "a fault reaches into the expectation:\n%s", files)
	require.GreaterOrEqual(t, after.due-after.last, before.due-before.last-rounding, "less time to recover:\n%s", files)
	require.LessOrEqual(t, after.longest, before.longest+rounding, "a fault has got longer:\n%s", files)
	if before.firstLeader < before.first {
		require.Less(t, after.firstLeader, after.first, "a fault precedes the first leader:\n%s", files)
	}
}

func shrinkFirstFailure(t *testing.T, text string) *shrink.Minimum {
	t.Helper()
	f := parse(t, text)
	seed, fails := earlyFailingSeed(f)
	require.True(t, fails, text)
	m, err := shrink.Shrink(f, seed, shrink.Options{Runs: 600})
	require.NoError(t, err)
	return m
}

func TestFailoverDoesNotShrinkToASlowStart(t *testing.T) {
	m := shrinkFirstFailure(t, `{duration: 8s, cluster: {election_timeout: 1s..2s}, clients: {count: 1},
timeline: [{at: 4s, crash: leader}], expect: [{during: 3s..8s, downtime: "< 1s"}]}`)
	o := observeFaults(m.Scenario, m.Seeds[0].First)
	require.Less(t, o.firstLeader, min(o.first, o.due), "%s", m.Format())
}

func TestFaultThatOutlastsTheDeadlineLosesOnlyItsEnd(t *testing.T) {
	m := shrinkFirstFailure(t, `{duration: 5s, timeline: [{during: 1230ms..4s, crash: leader}],
expect: [{by: 1370ms, leader: elected}]}`)
	require.Equal(t, script.At, m.Scenario.Timeline[0].Trigger.Kind, "%s", m.Format())
	o := observeFaults(m.Scenario, m.Seeds[0].First)
	require.GreaterOrEqual(t, o.due-o.first, 138*time.Millisecond, "%s", m.Format())
}

func TestFaultKeepsItsEndWithoutAWindow(t *testing.T) {
	m := shrinkFirstFailure(t, `{duration: 6s, clients: {count: 1}, timeline: [{during: 1234ms..3100ms, pause: all}],
expect: [{downtime: "< 1800ms"}]}`)
	o := observeFaults(m.Scenario, m.Seeds[0].First)
	require.Less(t, o.last, m.Scenario.Duration, "%s", m.Format())
	require.LessOrEqual(t, o.longest, 1868*time.Millisecond, "%s", m.Format())
}

func TestNodeThatStartsLateStillStarts(t *testing.T) {
	for name, text := range map[string]string{
		"joiner": `cluster: {nodes: 1}, timeline: [{at: 1s, join: {nodes: n2, catch_up: false, start: false}},
{at: 4s, restart: n2}]`,
		"initial member": `cluster: {nodes: 3, late: 1}, timeline: [{at: 1s, crash: n2}, {at: 4s, restart: n3}]`,
	} {
		t.Run(name, func(t *testing.T) {
			m := shrinkFirstFailure(t, `{duration: 7s, clients: {count: 1}, `+text+`,
expect: [{during: 900ms..7s, downtime: "< 1s"}]}`)
			require.Contains(t, string(m.Format()), "restart: ")
		})
	}
}

func TestHeaderAllowsForAnEntryThatOnlyEndsAFault(t *testing.T) {
	m := shrinkFirstFailure(t, `{duration: 4s, timeline: [{at: 1s, crash: [n1, n2]}, {at: 2s, restart: [n1, n2]}],
expect: [{by: 2200ms, leader: elected}]}`)
	require.Contains(t, string(m.Format()), "restart: ")
	require.NotContains(t, string(m.Format()), "entry avoids that", "the run also fails without the restart")
}

func TestRandomDelayIsNotRaisedForAnExpectation(t *testing.T) {
	m := shrinkFirstFailure(t, `{duration: 4s, clients: {count: 1},
timeline: [{during: 1s..3s, network: {latency: 5ms..60ms}}], expect: [{during: 1s..3s, latency: "< 150ms"}]}`)
	require.Equal(t, 5*time.Millisecond, m.Scenario.Timeline[0].Action.(script.SetNetwork).Change.Latency.Min)
}

func TestAwaitsThatOnlyPassTimeAreRemoved(t *testing.T) {
	chain := "{at: 500ms, await: {name: step-0}}"
	for k := range 8 {
		chain += fmt.Sprintf(",\n{after: step-%d, delay: 70ms, await: {name: step-%d, nodes: leader}}", k, k+1)
	}
	m := shrinkFirstFailure(t, "{duration: 4s, clients: {count: 1}, timeline: ["+chain+`,
{after: step-8, await: {name: write, event: commit, nodes: node(step-8)}}, {after: write, crash: node(write)}],
expect: [{after: write, by: 100ms, leader: elected}]}`)
	var verbs []string
	for _, e := range m.Scenario.Timeline {
		verbs = append(verbs, e.Action.Verb())
	}
	require.Equal(t, []string{"await", "crash"}, slices.Sorted(slices.Values(verbs)), "%s", m.Format())
}
