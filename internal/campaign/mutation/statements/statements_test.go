package statements

import (
	"flag"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/scenariotest"
	"raftsim/internal/explain"
	"raftsim/internal/explain/narrative"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

var seeds = flag.Uint64("seeds", 6, "the number of generated scenarios whose explanations are checked")

// Most generated scenarios miss these bounds, for all kinds of reason.
func TestStatementsAboutMissedExpectations(t *testing.T) {
	bounds := []string{`failover: "< 100ms"`, `downtime: "< 100ms"`, `latency: {p99: "< 100ms"}`, `elections: "< 2"`}
	fuzz, err := scenarios.Load(scenarios.Fuzz)
	require.NoError(t, err)
	for seed := uint64(1); seed <= *seeds; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			sc := *fuzz.With(seed)
			strict := scenariotest.Parse(t, "duration: 1s"+scenariotest.Clients+"expect: {"+bounds[seed%4]+"}")
			sc.Expect = strict.Scenario.Expect
			f := scenarios.File{Path: sc.Name, Scenario: &sc}
			logReport(t, Verify(f, seed, scenarios.Options{}))
			if seed%7 == 1 { // `needs:` takes up to 200 runs
				logReport(t, VerifyRepetitions(f, seed, scenarios.Options{}))
			}
		})
	}
}

func logReport(t *testing.T, r Report) {
	t.Helper()
	t.Log(r.Account)
	for _, problem := range r.Problems {
		t.Error(problem)
	}
}

const deposed = `
duration: 3s
cluster: {nodes: 3}
clients: {count: 1, rate: 20/s}
timeline: [{at: 0s, timeout: n1}, {during: 1s..2s, partition: [[n3], rest]}]
expect: {during: 1s..3s, leader: n1}
`

func TestFalseAndUnknownStatementsAreFound(t *testing.T) {
	trace := Record(scenariotest.Parse(t, deposed), 1, scenarios.Options{})
	for text, want := range map[string]string{
		"no message of n3 arrives anywhere between 1.1s and 1.9s":  "^$",
		"no message of n2 arrives anywhere between 1.1s and 1.9s":  "^false",
		"the cluster's last progress is at 1s":                     "^false",
		"n1 leads term 1 and has committed 2 of 9 entries":         "^false",
		"n1 to n2: AppendEntries (empty), 900 times from 1s to 2s": "^false",
		"n1 has blinked 7 times":                                   "^unchecked",
		"n1 blinks":                                                "^unchecked",
		"advice:\n  if a node that joined has replayed the log":    "^false",
		"n3 campaigned but did not receive enough votes in time":   "^unchecked",
		"n1 had not won term 1, in which it campaigned at 0s":      "^false",
		"whose log was as up to date as its own":                   "^unchecked",
		"n1 never blinks":                                          "^unchecked",
	} {
		require.Regexp(t, want, strings.Join(trace.Check(text, ""), "\n"), text)
	}
}

func TestEveryAlteredNumberIsFound(t *testing.T) {
	f := scenariotest.Parse(t, deposed)
	trace, x := Record(f, 1, scenarios.Options{}), f.Explain(1, scenarios.Options{})
	text := strings.Replace(x.Text(), x.Rule, "", 1)
	require.Empty(t, trace.Check(text, ""))
	numbers := regexp.MustCompile(`(?:term|index|entry|at) \d`).FindAllStringIndex(text, -1)
	require.Greater(t, len(numbers), 10)
	for _, span := range numbers {
		start, rest := text[:span[1]-1], text[span[1]-1:]
		if !strings.HasSuffix(start, "state at ") { // the final state lasts
			require.NotEmpty(t, trace.Check(start+"9"+rest, ""), start)
		}
	}
}

func TestAccountHasTheDecidingEvent(t *testing.T) {
	const start = "duration: 4s\ntimeline:\n- {at: 0s, timeout: n1}\n"
	for _, c := range []struct {
		scenario, want string
		byScenario     bool
	}{
		{`- {at: 1s, partition: [[n3], rest]}
cluster: {nodes: 3, reads: index, pre_vote: true}
clients: {count: 1, rate: 20/s, reads_anywhere: true, timeout: 1s}
expect: {during: 1s..4s, latency: {max: "< 10ms"}}`, `slowest request, of client 1, reached n.*client 1 asks n`, false},
		{`- {during: 1s..3s, pause: [n2, n3]}
cluster: {nodes: 3, check_quorum: true}
expect: {during: 1s..4s, elections: 0}`, `n1 stepped down at .* a majority.*CheckQuorum.*steps down in term 1`, false},
		{`- {during: 1s..2s, partition: [[n3], rest]}
- {at: 3s, join: n4}
cluster: {nodes: 3}
expect: {during: 1s..4s, elections: 0}`, `term \d+ deposed the leader n1.*n3 \| n1 and n2; until 2s`, false},
		{`- {at: 1s, crash: n1}
- {at: 1s, disk: {sync: 250ms..280ms}}
cluster: {nodes: 3}
expect: {by: 4s, leader: elected}`, `the last syncs took \d+ms on n2.*n1 crashes`, true},
		{`- {at: 1s, crash: [n1, n2]}
cluster: {nodes: 3}
expect: {by: 4s, leader: elected}`, `reach a majority.*each of n1 and n2 is down`, true},
	} {
		for seed := uint64(1); seed <= 2; seed++ {
			f, o := scenariotest.Parse(t, start+c.scenario), scenarios.Options{}
			require.Empty(t, Verify(f, seed, o).Problems)
			x := explain.Account(f.Again(new(f.Run(seed, o)), o).Replay)
			require.Regexp(t, "(?s)"+c.want, x.Text())
			require.NotRegexp(t, `onset|messages from \d|experiments|stall`, x.Text())
			require.Less(t, strings.Count(x.Text(), "\n"), 16, x.Text())
			require.Equal(t, c.byScenario, narrative.BlamesScenario(&x.Diagnosis), x.Text())
		}
	}
}

// verified returns the trace and the account of a run whose statements all hold.
func verified(t *testing.T, scenario string, o scenarios.Options) (*Trace, string) {
	t.Helper()
	f := scenariotest.Parse(t, scenario)
	report := Verify(f, 1, o)
	require.NotEmpty(t, report.Account)
	logReport(t, report)
	logReport(t, VerifyRepetitions(f, 1, o))
	return Record(f, 1, o), report.Account
}

func TestStateDoesNotContradictAStepAtItsTime(t *testing.T) {
	trace, text := verified(t, `duration: 3s
timeline: [{during: 1s..2s, crash: [n2, n3]}, {at: 1s, crash: n1}]
expect: {during: 1500ms..2s, commits: ">= 1"}`, scenarios.Options{})
	require.Regexp(t, `(?s)n3 starts.*state just before 2s.*n3 is down`, text)
	require.Contains(t, trace.Check(strings.Replace(text, "state just before", "state at", 1), ""),
		`false: "n3 is down" in: n3 is down`)
}

func TestCandidateWithAMajorityIsNotSaidToWaitForOne(t *testing.T) {
	trace, text := verified(t, `duration: 1s
timeline: [{at: 0s, timeout: n1}]
expect: {by: 100ms, leader: elected}`, scenariotest.Breaking(scenariotest.Broken{
		OnReceive: func(_ *scenariotest.Broken, m *raftdef.Message) bool { return m.Kind == raftdef.MsgVoteReply },
	}))
	require.Contains(t, text, "voted for it, which is a majority")
	const state = "n1 is a candidate in term 1 and waits for a majority of votes; n1, n2 and n3 voted for it"
	require.NotEmpty(t, trace.Check(state, ""))
}

func TestSeriesHasNoNoteAboutOneMessage(t *testing.T) {
	trace := Record(scenariotest.Parse(t, deposed), 1, scenarios.Options{})
	m := trace.arrived.link(1, 2, campaigns...)[0]
	line := fmt.Sprintf("%dns  #%d n1 to n2: RequestVote, at %[1]dns: term 1", m.at, m.id)
	require.Empty(t, trace.Check(line, ""))
	require.NotEmpty(t, trace.Check(line+"; n2 has already voted for n1", ""))
}

func TestOnlyAReportedLogHasAnEnd(t *testing.T) {
	trace := Record(scenariotest.Parse(t, deposed), 1, scenarios.Options{})
	n := trace.changes(2, func(was, is state) bool { return is.last > was.last })[0]
	line := fmt.Sprintf("%dns  #%d n2: its log ends at index %d of term %d", n.at, n.id, n.last, n.lastTerm)
	require.Empty(t, trace.Check(line, ""))
	for i := range trace.states[2] {
		trace.states[2][i].exact = false
	}
	require.NotEmpty(t, trace.Check(line, ""))
}

// No mutant has these failures.
func TestStatementsAboutRarerFailures(t *testing.T) {
	const (
		start   = "duration: 3s" + scenariotest.Clients + "timeline:\n- {at: 0s, timeout: n1}\n- "
		commits = "\nexpect: {during: 1500ms..2500ms, commits: '>= 1'}"
		lagging = "{during: 500ms..1s, crash: n3}\nexpect: {replicas: identical}\n" +
			"cluster: {snapshot_every: 5, pre_vote: true, check_quorum: true}"
	)
	for _, scenario := range []string{
		"{at: 1s, disk: {sync: 2s}}" + commits,
		"{during: 1s..3s, hold: {from: all, to: all}}" + commits,
		"{at: 1s, crash: n1}\n- {at: 1s, cut: {from: all, to: all, messages: [RequestVote]}}" + commits,
		"{at: 1s, partition: [[n1], [n2], [n3]]}\n- {at: 2499ms, heal: all}" + commits,
		"{at: 1s, apply: 500ms, on: n2}\nexpect: {during: 1s..3s, lag: '< 10'}",
		"{during: 1s..1200ms, crash: all}\n- {at: 1s, disk: {fail: sync}}" + commits,
		"{at: 1s, join: n4}\nexpect: {members: [n1, n2, n3]}",
		"{at: 1s, partition: [[n3], rest]}\nexpect: {during: 1s..3s, lag: '< 10'}",
		"{at: 1s, timeouts: {election: 10ms..30ms}}\nexpect: {during: 1s..1300ms, elections: 0}",
	} {
		verified(t, start+scenario, scenarios.Options{})
	}
	verified(t, start+lagging, scenariotest.Breaking(scenariotest.Broken{
		OnReceive: func(_ *scenariotest.Broken, m *raftdef.Message) bool { return m.Kind == raftdef.MsgInstallSnapshot },
	}))
}

// unmetFile lists the patterns that no run of `make statements` matches, so that their checks are untested.
const unmetFile = "testdata/unmet.txt"

var complete = flag.Bool("complete", false, "require that $"+metVariable+" has all patterns but those in "+unmetFile)

func TestEveryPatternIsMetOrListed(t *testing.T) {
	lines := func(path string) []string {
		text, err := os.ReadFile(path)
		require.NoError(t, err)
		return strings.Split(strings.TrimSuffix(string(text), "\n"), "\n")
	}
	known := lines(unmetFile)
	for _, pattern := range known {
		require.NotNil(t, patterns()[pattern], "%s has an unknown pattern: %s", unmetFile, pattern)
	}
	if !*complete {
		return
	}
	known = append(known, lines(os.Getenv(metVariable))...)
	for _, row := range allRows() {
		if row.holds != nil && !slices.Contains(known, row.pattern) {
			t.Errorf("no run meets %s", row.pattern)
		}
	}
}

func TestLearnerIsNotCalledAFollower(t *testing.T) {
	_, text := verified(t, `duration: 3s
cluster: {nodes: 3}
timeline: [{at: 1s, join: {nodes: [n4], as: learner}}, {at: 2s, crash: [n1, n2, n3]}]
expect: {during: 2500ms..3s, commits: ">= 1"}`, scenarios.Options{})
	require.Contains(t, text, "n4 is a learner in term")
}
