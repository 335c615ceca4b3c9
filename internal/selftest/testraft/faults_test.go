package main_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
)

// membersFile builds the server, and returns a copy of members.yaml with further keys.
func membersFile(t *testing.T, keys string) string {
	t.Helper()
	file := filepath.Join(filepath.Dir(buildServer(t)), "members.yaml")
	text, err := os.ReadFile("members.yaml")
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(file, append(text, keys...), 0o600))
	return file
}

// The other pairs run with the built-in Raft.
func TestPairsOfOperatorActionsCompose(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	file := membersFile(t, `
upgrade: [./testraft, -members, -id, "{name}", -listen, "{ip}:7000", -peers, "{others}", -dir, "{dir}"]
actions: {defrag: [{command: [./testraft, -bugs]}]}
`)
	forServers := []string{"stop", "upgrade", "run"}
	// The server cannot change these while it runs.
	unsupported := []string{"timeouts", "apply"}
	scenariotest.CheckPairs(t, withFlags(t, file).Subject, 1, func(a, b scenariotest.PairAction) bool {
		among := func(verbs []string) bool { return slices.Contains(verbs, a.Verb()) || slices.Contains(verbs, b.Verb()) }
		twice := a.Verb() == "upgrade" && b.Verb() == "upgrade" // a node is upgraded once, and a note says so
		return among(forServers) && !among(unsupported) && !twice
	})
}

func TestLivelockIsAProgressFailure(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	const text = `
duration: 60s
cluster: {nodes: 3}
network: {latency: 300us..600us}
clients: {count: 1, rate: 1/s}
timeline:
  - {during: 2s..6s, crash: follower}
  - {at: 3s, burst: 3}
  - {during: 5900ms..6100ms, crash: leader}
`
	file := buildServer(t)
	r := scenariotest.Play(t, text, withFlags(t, file, "-option=rejection-loop"))
	scenariotest.RequireViolation(t, r, "progress", "the repeated message is AppendEntries")
	require.Equal(t, "message-storm", r.Code)
	require.Contains(t, r.Fields.CodesWas, "progress/follower-rejects")
}

// reportOf returns the explanation and the HTML report of the first failure among some seeds.
func reportOf(t *testing.T, name string, o scenarios.Options, wanted func(steps string) bool) (steps, page string) {
	t.Helper()
	f, err := scenarios.LoadFor(o.Subject, name)
	require.NoError(t, err)
	for seed := uint64(1); seed <= 12; seed++ {
		r := f.Run(seed, o)
		if r.Verdict != scenarios.Violation {
			continue
		}
		again := f.Again(&r, o)
		x := again.Explain()
		if steps = x.Text(); wanted(steps) {
			var html strings.Builder
			require.NoError(t, again.WriteReport(&html))
			return steps, html.String()
		}
	}
	require.Fail(t, "no seed failed in the wanted way", steps)
	return "", ""
}

func TestReportOfARuleShowsItsFaults(t *testing.T) {
	t.Parallel()
	file := membersFile(t, "")
	// With some seeds, the learner answers first even without a hold.
	held := func(steps string) bool { return strings.Contains(steps, "are held") }
	steps, page := reportOf(t, "rules/only-voters", withFlags(t, file, "-bug=learner-commits"), held)
	require.Regexp(t, `n\d is asked once to make n4 a learner`, steps)
	require.Regexp(t, `messages to and from n\d and n\d are held`, steps)
	require.Contains(t, page, "The nodes that have acknowledged entry")
}
