package verdict_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/checker"
	"raftsim/internal/campaign/assess"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/script"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/kv"
	"raftsim/scenarios"
	"raftsim/sim"
)

// outcomeOf runs the first seeds of a user's file, and returns the outcome of them all with its notes.
func outcomeOf(t *testing.T, text string, seeds uint64, o scenarios.Options) (obligation.Outcome, string) {
	t.Helper()
	runner := assess.NewRunner(assess.Request{
		Tests: []assess.Test{{File: scenariotest.Parse(t, fmt.Sprintf("seeds: 1..%d\n%s", seeds, text))}},
		Sweep: scenarios.SweepOptions{Workers: 1, Run: o},
	})
	var notes []string
	runner.Observer = assess.Each(func(r, _ *scenarios.Result) { notes = append(notes, r.Code+" "+r.Detail) })
	require.NoError(t, runner.Run(t.Context()))
	account := &runner.Rows[0].Account
	notes = slices.Concat(notes, account.Effects(nil), account.Warnings())
	return runner.Decide().Outcome, strings.TrimSpace(strings.Join(notes, "\n"))
}

const (
	onlyWrites = "duration: 2s\nclients: {count: 2, mix: {put: 100%}}\n"
	// staleReads lets a lease outlast its leadership.
	staleReads = `duration: 2s
cluster: {election_timeout: 150ms..160ms, check_quorum: true, reads: lease}
network: {latency: 1ms}
clients: {count: 8, rate: 60/s, keys: 1, mix: {get: 85%, put: 15%}, timeout: 30ms}
timeline:
  - {at: 800ms, clock: {drift: -50%}, on: leader}
  - {during: 1s..2s, partition: [[leader], rest]}
expect:
  - always: safety
`
)

func TestOutcomesAndNotes(t *testing.T) {
	t.Parallel()
	const (
		pass, fail, unsure = obligation.Pass, obligation.Violation, obligation.Inconclusive
		asked              = "expect: {history: linearizable}"
		idle, busy         = "duration: 4s\n", "duration: 4s\nclients: {count: 2}\n"
		lost               = "timeline: [{at: 3s, crash: [leader, follower]}]\n"
		outage             = idle + "timeline: [{during: 1900ms..3s, crash: all}]\n"
		oneWay             = "timeline: [{at: 1s, cut: {from: followers, to: leader}}]\n"
		alone              = "timeline: [{at: 1s, crash: followers}]\n"
	)
	for name, c := range map[string]struct {
		text string
		want obligation.Outcome
		// note must occur in the notes. If it is "", there must be none.
		note string
	}{
		"stale read":             {staleReads, fail, "wrong-read"},
		"opted out":              {staleReads + "  - history: unchecked", pass, "history: unchecked"},
		"opted out for another":  {staleReads + "  - {history: unchecked, subject: etcd}", fail, "wrong-read"},
		"only writes":            {onlyWrites + asked, pass, ""},
		"only writes, no quorum": {onlyWrites + "timeline: [{at: 1s, crash: all}]\n" + asked, pass, "no quorum"},
		"one session":            {onlyWrites + "cluster: {max_sessions: 1}\n" + asked, pass, ""},
		"sparse keys":            {idle + "clients: {count: 2, keys: 1000000}", pass, ""},
		"only reads":             {idle + "clients: {mix: {get: 100%}}\n" + asked, pass, "no read could see a write"},
		"unreadable":             {onlyWrites + "timeline: [{at: 1s, wipe: all}]", pass, "no read was checked"},
		"unreadable, asked":      {onlyWrites + "timeline: [{at: 1s, wipe: all}]\n" + asked, unsure, "no read was checked"},
		"never answered":         {busy + lost + `expect: {latency: "< 2s"}`, fail, "never-served"},
		"never answered, healed": {busy + lost + `expect: {abandoned: 0, liveness: core}`, fail, "never-served"},
		"median unaffected":      {busy + lost + `expect: {during: 0s..4s, latency_p50: "< 2s"}`, pass, "no quorum"},
		"median without an end":  {busy + lost + `expect: {latency_p50: "< 2s"}`, fail, "never-served"},
		"fault after the window": {busy + lost + `expect: {during: 1s..3s, downtime: "< 1s"}`, pass, "no quorum"},
		"outlasts the window":    {outage + `expect: {during: 1s..2s, failover: "< 500ms"}`, fail, "failover"},
		"limit fills the window": {outage + `expect: {during: 1s..2s, failover: "< 1s"}`, fail, "failover"},
		"lone leader":            {idle + alone + "expect: {during: 2s..4s, leader: none}", pass, ""},
		"not stepped down":       {idle + alone + "expect: {during: 2s..4s, leader: stepped-down}", fail, "not-stepped"},
		"stepped down": {
			idle + alone + "cluster: {check_quorum: true}\nexpect: {during: 2s..4s, leader: stepped-down}", pass, "",
		},
		"stepped down in time": {
			idle + alone + "cluster: {check_quorum: true}\nexpect: {by: 2s, leader: stepped-down}", pass, "",
		},
		"not stepped down in time": {idle + alone + "expect: {by: 2s, leader: stepped-down}", fail, "not-stepped"},
		"lone leader at a moment":  {idle + alone + "expect: {by: 2s, leader: none}", pass, ""},
		"leader at a moment":       {idle + "expect: {by: 2s, leader: none}", fail, "unexpected-leader"},
		"reads while one node grows to two": {
			busy + "cluster: {nodes: 1, reads: index}\ntimeline: [{at: 1s, join: {nodes: n2, catch_up: false}}]",
			pass, "",
		},
		"leader with larger batches": {
			busy + "cluster: {nodes: 1, max_entries: 1, max_apply: 1}\n" +
				"timeline: [{at: 0s, configure: {max_entries: 20}, on: n1}, {at: 2s, join: n2}]", pass, "",
		},
		"selected RPCs in a run without messages": {
			idle + "cluster: {nodes: 1}\nnetwork: {loss: 1%, messages: RequestVote}\nexpect: {elections: 0}",
			fail, "too-many",
		},
		"leader cut off at the end": {
			idle + "timeline: [{at: 3900ms, partition: [[leader], rest]}]\n" + `expect: {failover: "< 2s"}`, pass, "",
		},
		"one-way cut":         {idle + oneWay + "expect: {leader: elected}", fail, "not-followed"},
		"one-way cut, within": {idle + oneWay + "expect: {leader: elected, within: {terms: 3}, of: cut}", fail, "terms"},
		"leader cannot commit": {
			busy + "timeline: [{at: 3500ms, cut: {from: followers, to: leader, messages: AppendEntriesReply}}]\n" +
				`expect: {downtime: "< 1s"}`, fail, "could not commit",
		},
		"clients cut from some leaders": {
			busy + "timeline: [{at: 1s, cut: {from: clients, to: n1}}]\n" + `expect: {downtime: "< 5s"}`, fail, "cut off",
		},
		"later fault hides nothing": {
			busy + "timeline: [{at: 1s, cut: {from: clients, to: all}}, {at: 2s, crash: follower}]\n" +
				`expect: {during: 0s..1500ms, downtime: "< 1100ms"}`, fail, "never-served",
		},
		"fault outside the window": {outage + `expect: {during: 1s..1500ms, failover: "< 1ms"}`, unsure, "no leader"},
		"elected by paused voters": {
			idle + "cluster: {check_quorum: true}\nnetwork: {latency: 20ms}\n" +
				"timeline: [{at: 0s, timeout: n1}, {at: 30ms, pause: [n2, n3]}]\n" +
				"expect: {leader: elected, within: {terms: 1}, of: pause}", fail, "terms",
		},
		"paused replica": {
			busy + "timeline: [{at: 1s, pause: n3}]\nexpect: {replicas: identical}", pass, "n3: it was paused",
		},
		"replica does not boot": {
			busy + "timeline: [{at: 2s, disk: {rot: log}, on: n3}, {during: 2500ms..3s, crash: n3}]\n" +
				"expect: {replicas: identical}", pass, "replicas on n3: it has halted",
		},
		"stable leader": {
			idle + "timeline: [{at: 1s, crash: follower}]\n" + `expect: {failover: "< 1s"}`, pass, "despite the faults",
		},
		"no fault": {idle + `expect: {failover: "< 1s"}`, unsure, "no leader was lost"},
		"evidence in some seeds": {
			idle + "timeline: [{at: 1s, timeout: random(1)}]\nexpect: {leader: elected, within: {terms: 5}, of: timeout}",
			pass, "of the 20 runs that passed",
		},
		"evidence for one item of a line": {
			idle + "timeline: [{at: 1s, crash: candidate}]\n" +
				"expect: [{leader: elected}, {leader: elected, within: {terms: 5}, of: crash}]", unsure, "no crash took effect",
		},
		"rejoin": {
			idle + "cluster: {pre_vote: true, check_quorum: true}\ntimeline: [{at: 1s, await: {name: old, nodes: leader}}, " +
				"{after: old, remove: node(old)}, {after: old, delay: 1s, join: node(old)}]\n" +
				`expect: {members: [n1, n2, n3], configurations: ">= 2"}`, pass, "",
		},
	} {
		t.Run(name, func(t *testing.T) {
			var o scenarios.Options
			if strings.HasPrefix(c.text, staleReads) {
				o.Without = "refinement" // it would report the lease before a client sees the stale read
			}
			outcome, notes := outcomeOf(t, c.text, 20, o)
			require.Equal(t, c.want, outcome, notes)
			require.Contains(t, notes, c.note)
			require.Equal(t, c.note == "", notes == "", notes)
		})
	}
}

// emptyAnswers makes every read return nothing, as a store that drops its writes would.
func emptyAnswers(e *sim.Event) {
	if e.Kind == sim.EventAnswer {
		e.Response.Result.Value = ""
	}
}

func TestFinalReadsShowLostWrites(t *testing.T) {
	for _, text := range []string{
		onlyWrites, onlyWrites + "expect: {history: linearizable}", onlyWrites + "timeline: [{at: 1s, crash: all}]",
		"duration: 2s\nclients: {keys: 1000000}", "duration: 2s\nclients: {rate: 0/s}\ntimeline: [{at: 1s, burst: 9}]",
	} {
		var last sim.EventID
		r := scenariotest.Play(t, text, scenarios.Options{Trace: func(e *sim.Event) {
			last = e.ID
			emptyAnswers(e)
		}})
		require.Equal(t, "linearizability/wrong-read", r.ID, text)
		require.EqualValues(t, last, r.Events, "a failure's events include the final reads")
	}
}

// emptyFinalAnswers is emptyAnswers for the final reads alone.
func emptyFinalAnswers(r *scenarios.Run, e *sim.Event) {
	if _, concluded := verdict.Concluded(r); concluded {
		emptyAnswers(e)
	}
}

func TestFinalReadsFollowTheLastFault(t *testing.T) {
	for _, fault := range []string{
		"crash: all", "pause: all", "partition: [[n1], [n2], [n3]]", "cut: {from: clients, to: all}", "disk: full",
	} {
		text := "duration: 2s\nclients: {count: 2, mix: {get: 50%, put: 50%}}\ntimeline: [{at: 1900ms, " + fault + "}]"
		require.Equal(t, scenarios.Pass, scenariotest.Play(t, text, scenarios.Options{}).Verdict, fault)
		r := scenariotest.Play(t, text, scenarios.Options{Each: emptyFinalAnswers})
		require.Equal(t, "linearizability/wrong-read", r.ID, fault)
	}
}

func TestUndecidedFinalReadsAreAGapUnlessAskedFor(t *testing.T) {
	// Deletes whose outcome is unknown may explain the empty answers, so the check has to search.
	const text = "duration: 1s\nclients: {count: 20, rate: 100/s, keys: 1, mix: {put: 70%, delete: 30%}}\n" +
		"timeline: [{at: 900ms, crash: all}]\n"
	const asked = text + "expect: {history: linearizable}"
	o := scenarios.Options{HistoryBudget: 1, Each: emptyFinalAnswers}
	scenariotest.RequireAllPass(t, scenariotest.Healed(t, 5, asked, scenarios.Options{HistoryBudget: 1}))
	scenariotest.RequireAllPass(t, scenariotest.Healed(t, 5, text, o))
	undecided := func(r scenarios.Result) bool { return r.Verdict == scenarios.Inconclusive }
	require.True(t, slices.ContainsFunc(scenariotest.Healed(t, 5, asked, o), undecided))
}

func TestFinalReadsCountForNothingElse(t *testing.T) {
	const text = onlyWrites + "cluster: {reads: index}\ntimeline: [{at: 1s, crash: all}]\nexpect:\n- gets: 0\n"
	with, without := runUserFile(t, text), runUserFile(t, text+"- history: unchecked")
	totals := func(r *scenarios.Result) []any {
		return []any{r.Verdict, r.Fingerprint, r.Events, r.Virtual, r.Commits, r.RPCs, r.Measurements, r.States, r.Faults}
	}
	require.Equal(t, totals(&without), totals(&with))
	require.Contains(t, with.Checked, script.Linearizability)
	require.NotContains(t, without.Checked, script.Linearizability)
	read := map[string]bool{}
	for _, o := range with.History.Operations() {
		read[o.Key] = o.Op == kv.Get && o.Call > 2*time.Second
	}
	require.NotEmpty(t, read)
	for key, ok := range read {
		require.True(t, ok, key)
	}
}

func TestUndecidedHistoryIsAGapUnlessAskedFor(t *testing.T) {
	const text = "duration: 1s\nclients: {count: 6, rate: 100/s, keys: 1, mix: {get: 40%, put: 30%, delete: 30%}}\n"
	// The wrong answers contradict the order of the log, so the check has to search.
	o := scenarios.Options{HistoryBudget: 1, Trace: emptyAnswers}
	r := scenariotest.Play(t, text, o)
	require.Equal(t, checker.VerdictInconclusive, r.Linearizability.Verdict)
	require.NotContains(t, r.Checked, script.Linearizability)
	outcome, notes := outcomeOf(t, text, 1, o)
	require.Equal(t, obligation.Pass, outcome)
	require.Contains(t, notes, "step budget")
	outcome, _ = outcomeOf(t, text+"expect: {history: linearizable}", 1, o)
	require.Equal(t, obligation.Inconclusive, outcome)
}

func TestOneUndecidedHistoryMakesTheResultIncomplete(t *testing.T) {
	const text = "seeds: 1..5\nduration: 1s\n" +
		"clients: {count: 6, rate: 100/s, keys: 1, mix: {get: 40%, put: 30%, delete: 30%}}\n"
	runner := assess.NewRunner(assess.Request{Tests: []assess.Test{{File: scenariotest.Parse(t, text)}}})
	require.NoError(t, runner.Run(t.Context()))
	require.Empty(t, runner.Incomplete())

	r := scenariotest.Play(t, text, scenarios.Options{HistoryBudget: 1, Trace: emptyAnswers})
	r.Seed = 6
	require.Equal(t, "the history of seed 6 is undecided", assess.IncompleteRun(&r))
	runner.Rows[0].Account.Add(&r)
	require.Equal(t, "the history of seed 6 is undecided in "+r.Scenario, runner.Incomplete())
	require.Contains(t, strings.Join(runner.Rows[0].Account.Effects(nil), ""), "step budget")
	require.Equal(t, obligation.Pass, runner.Decide().Outcome)
	runner.Strict = true
	require.Equal(t, obligation.Inconclusive, runner.Decide().Outcome)
}

func TestKnownFailureHidesNoUndecidedHistory(t *testing.T) {
	const text = "duration: 2s\nclients: {count: 6, rate: 100/s, keys: 1, mix: {get: 40%, put: 30%, delete: 30%}}\n" +
		"expect: [{by: 1s, elections: \"> 9\"}]\n"
	r := scenariotest.Play(t, text, scenarios.Options{HistoryBudget: 1, Trace: emptyAnswers})
	require.Equal(t, script.CountsHold, r.Property)
	r.Verdict = assess.KnownFailure
	require.Contains(t, assess.IncompleteRun(&r), "is undecided")
}

func TestOperationWithoutEffectIsNotTested(t *testing.T) {
	refuse := func(e *sim.Event) {
		if e.Kind == sim.EventAnswer && e.Response.Status == kv.OK {
			e.Response.Status = kv.Refused
		}
	}
	_, notes := outcomeOf(t, "duration: 1s\nclients: {mix: {delete: 100%}}", 3, scenarios.Options{Trace: refuse})
	require.Contains(t, notes, "no delete took effect")
}

func TestInterleavedFilesKeepTheirOwnEvidence(t *testing.T) {
	const text = "name: x\nseeds: 1..20\nduration: 2s\ntimeline: [{at: 1s, timeout: %s}]\n" +
		"expect: {leader: elected, within: {terms: 5}, of: timeout}"
	q := assess.Request{Sweep: scenarios.SweepOptions{Turns: true}}
	for _, node := range []string{"n2", "leader"} {
		f, err := scenarios.Parse(node+".yaml", fmt.Appendf(nil, text, node))
		require.NoError(t, err)
		q.Tests = append(q.Tests, assess.Test{File: f})
	}
	runner := assess.NewRunner(q)
	require.NoError(t, runner.Run(t.Context()))
	require.EqualValues(t, 20, runner.Rows[0].Verdicts[scenarios.Pass])
	require.EqualValues(t, 20, runner.Rows[1].Verdicts[scenarios.Inconclusive])
}
