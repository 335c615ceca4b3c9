package verdict_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"raftsim/internal/model/noeffect"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/script"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/scenarios"
)

// emptyRuns are the columns of emptyRunOutcomes.
var emptyRuns = []string{
	// No node ever runs.
	"clients: {count: 2}\ntimeline: [{at: 0s, crash: all}]",
	// No node runs from 1s on.
	"clients: {count: 2}\ntimeline: [{at: 1s, crash: all}]",
	// There is never a leader.
	"clients: {count: 2}\ntimeline: [{at: 0s, partition: [n1, n2, n3]}, {at: 1s, crash: leader}]",
	// There is no request.
	"clients: {rate: 0/s}\ntimeline: [{at: 1s, crash: follower}]",
	// The event for the crash never comes.
	"clients: {count: 2}\ntimeline: [{at: 1s, crash: candidate}]",
}

// emptyRunOutcomes has a letter for each of emptyRuns: F for a violation, ? for an inconclusive run, n for a pass whose
// result says that the check was not made, and a dot for a pass with evidence.
func emptyRunOutcomes() map[string]string {
	table := map[string]string{
		`always: safety`:                                 "?....",
		`always: election-safety`:                        "?....",
		`history: linearizable`:                          "?.??.",
		`leader: elected`:                                "FFF..",
		`leader: elected, by: 2s`:                        "FFF..",
		`leader: n1, during: 0s..3s`:                     "FFFFF",
		`leader: none, during: 2s..3s`:                   "??.FF",
		`leader: elected, within: {terms: 9}, of: crash`: "FF?.?",
		`liveness: core`:                                 ".....", // it heals a quorum, and has its own client
		`members: [n1, n2, n3]`:                          "??...",
		`learners: none`:                                 "??...",
		`replicas: identical`:                            "???..",
		`lag: "< 99", on: leader`:                        "???..",
		`never: session-expired`:                         "?....",
		`lag: "< 99"`:                                    "???..",
		`lag: "< 99", during: 2s..3s`:                    "???..",
		`leaderless: "< 1h"`:                             "FFF..",
		`leaderless: "< 1h", during: 2s..3s`:             "FFF..",
		`failover: "< 1h"`:                               "FFF..",
		`failover: "< 1h", during: 2s..3s`:               "FFF..",
		`downtime: "< 1h"`:                               "FFF?.",
		`downtime: "< 1h", during: 2s..3s`:               "FFF?.",
		`latency: "< 1h", during: 2s..3s`:                "FFF?.",
		`latency_p50: "< 1h", during: 2s..3s`:            "FFF?.",
		`latency_p99: "< 1h", during: 2s..3s`:            "FFF?.",
		`latency_max: "< 1h", during: 2s..3s`:            "FFF?.",
		`abandoned: "< 999"`:                             "?.??.",
		`abandoned: "< 999", during: 2s..3s`:             "????.",
		`first_leader: "< 1h"`:                           "F.F..",
		`violates: election-safety`:                      "FFFFF",
		`sometimes: snapshot-installed`:                  "nnnnn", // the command fails unless another seed reaches it
		`audit: all`:                                     "...n.", // like a rule, it first restarts and heals all nodes
		`rule: one-vote-per-term`:                        ".....",
		`interrupt: write`:                               ".....",
	}
	for m := script.Commits; m <= script.SplitVotes; m++ {
		table[m.String()+`: "< 9999999"`] = "?...."
		table[m.String()+`: "< 9999999", during: 2s..3s`] = "??..."
	}
	return table
}

func runUserFile(t *testing.T, text string) scenarios.Result {
	t.Helper()
	return scenariotest.Play(t, text, scenarios.Options{})
}

func TestNoExpectationPassesOnNothing(t *testing.T) {
	aboutHistory := func(n noeffect.Note) bool { return n.Topic == noeffect.History }
	for expect, want := range emptyRunOutcomes() {
		got := ""
		for _, run := range emptyRuns {
			r := runUserFile(t, "duration: 3s\n"+run+"\nexpect: {"+expect+"}")
			require.NotEqual(t, scenarios.Error, r.Verdict, r.Line())
			state, sometimes := strings.CutPrefix(expect, "sometimes: ")
			switch {
			case r.Verdict == scenarios.Violation:
				got += "F"
			case r.Verdict == scenarios.Inconclusive:
				got += "?"
			case expect == "audit: all" && slices.ContainsFunc(r.Omissions, aboutHistory), sometimes && !r.States.Has(state):
				got += "n"
			default:
				got += "."
			}
		}
		assert.Equal(t, want, got, expect)
	}
}

func TestEveryExpectationHasEmptyRunOutcomes(t *testing.T) {
	var inSchema, inTable []string
	for _, check := range script.Checks() {
		inSchema = append(inSchema, check.Key)
	}
	for expect := range emptyRunOutcomes() {
		if key, _, _ := strings.Cut(expect, ":"); !slices.Contains(inTable, key) {
			inTable = append(inTable, key)
		}
	}
	require.ElementsMatch(t, inSchema, inTable)
}

func TestOneRunningReplicaIsNotCompared(t *testing.T) {
	const file = "duration: 2s\nexpect: {replicas: identical}\n"
	outcome, _ := outcomeOf(t, file+"timeline: [{at: 1s, crash: followers}]", 3, scenarios.Options{})
	require.Equal(t, obligation.Inconclusive, outcome)
	outcome, _ = outcomeOf(t, file+"cluster: {nodes: 1}", 3, scenarios.Options{})
	require.Equal(t, obligation.Pass, outcome)
}

func TestReplicasMustCatchUpAsDocumented(t *testing.T) {
	r := runUserFile(t, "duration: 2s\nexpect: {replicas: identical}"+scenariotest.Clients+
		"timeline: [{at: 1s, partition: [[follower], rest]}]")
	require.Equal(t, "follower-behind", r.Code)
	require.Contains(t, string(script.Schema()), "every running member has caught up")
}

func TestUnmeasuredWaitForFirstLeaderIsReported(t *testing.T) {
	const file = "duration: 4s\nclients: {count: 2}\n"
	const split = file + "timeline: [{during: 0s..3s, partition: [n1, n2, n3]}]\n"
	for _, measure := range []string{"latency", "downtime", "leaderless", "failover"} {
		r := runUserFile(t, split+"expect: {"+measure+`: "< 1s"}`)
		require.Equal(t, scenarios.Inconclusive, r.Verdict)
		require.Contains(t, r.Detail, "add start: ready, or give the limit a window with during")
		r = runUserFile(t, split+"expect: {during: 0s..4s, "+measure+`: "< 1s"}`)
		require.Equal(t, scenarios.Violation, r.Verdict)
		require.Equal(t, scenarios.Violation, runUserFile(t, split+"start: ready\nexpect: {"+measure+`: "< 1s"}`).Verdict)
		require.Equal(t, scenarios.Pass, runUserFile(t, split+"expect: {"+measure+`: "< 5s"}`).Verdict)
		require.Equal(t, scenarios.Pass, runUserFile(t, file+"expect: {"+measure+`: "< 140ms"}`).Verdict)
		// The fault is over before the first timeout of this setting, so that its cluster never meets it.
		const early = "cluster: {election_timeout: 3s..3500ms}\ntimeline: [{during: 1s..2s, partition: [n1, n2, n3]}]\n"
		require.Equal(t, scenarios.Inconclusive, runUserFile(t, file+early+"expect: {"+measure+`: "< 1s"}`).Verdict)
	}
}

func TestSplitVoteAfterTheSetUpIsNoOutage(t *testing.T) {
	f := scenariotest.Parse(t, "duration: 2s\nnetwork: {latency: 5ms..15ms}\n"+
		"timeline: [{at: 0s, crash: n3}]\nexpect: {leaderless: '< 200ms'}")
	for seed := range uint64(100) { // about one in seven has a split vote
		r := f.Run(seed+1, scenarios.Options{})
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	}
}

func TestPartitionFromTheStartIsNoSetUp(t *testing.T) {
	r := runUserFile(t, "duration: 9s\ncluster: {election_timeout: 1s..2s}\n"+
		"timeline: [{during: 0s..4s, partition: [n1, n2, n3]}]\nexpect: {leaderless: '< 500ms'}")
	require.Equal(t, scenarios.Inconclusive, r.Verdict, r.Line())
}
