package main_test

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/script"
	"raftsim/scenarios"
	"raftsim/scenarios/subject/server"
)

// slowLeaseHolder outlasts a correct lease: the isolated leader's clock runs slowly, and the others run fast.
const slowLeaseHolder = `
name: slow-lease-holder
duration: 5s
cluster: {nodes: 3}
clients: {count: 2, rate: 10/s, keys: 1, timeout: 50ms, probe_stale: true}
timeline:
  - {during: 3s..5s, clock: {drift: -50%}, on: leader}
  - {during: 3s..5s, clock: {drift: 50%}, on: followers}
  - {during: 3s..5s, partition: [[leader], rest]}
expect:
  - history: linearizable
`

func TestStaleReadBeyondLeaseBoundNamesTheClock(t *testing.T) {
	t.Parallel()
	const key = "clock_drift: 10%\n"
	text, err := os.ReadFile("members.yaml")
	require.NoError(t, err)
	s, err := script.Read("slow.yaml", []byte(slowLeaseHolder))
	require.NoError(t, err)
	f, file := scenarios.File{Path: "slow.yaml", Scenario: s}, buildServer(t)
	for _, declared := range []string{key, ""} {
		require.NoError(t, os.WriteFile(file, []byte(strings.Replace(string(text), key, declared, 1)), 0o600))
		under, err := server.Open(file)
		require.NoError(t, err)
		o := scenarios.Options{Subject: under}
		r := f.Run(1, o)
		for seed := uint64(2); seed <= 20 && r.Verdict == scenarios.Pass; seed++ {
			r = f.Run(seed, o)
		}
		require.Equal(t, scenarios.Violation, r.Verdict)
		require.Equal(t, declared != "", strings.Contains(r.Line(), "a drift of 50% where clock_drift allows 10%"), r.Line())
		advice := strings.Join(f.Again(&r, o).Explain().Advice, "\n")
		require.Equal(t, declared == "", strings.Contains(advice, "set `clock_drift`"), advice)
	}
}
