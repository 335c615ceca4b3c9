package main_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/scenariotest"
	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/hosts/server"
	"raftsim/scenarios"
)

// buildServer builds the program beside a copy of its server file, and returns the path of that file.
func buildServer(t *testing.T) string {
	t.Helper()
	nativetest.Require(t)
	dir := t.TempDir()
	nativetest.Go(t, "build", "-o", filepath.Join(dir, "testraft"), ".")
	text, err := os.ReadFile("server.yaml")
	require.NoError(t, err)
	file := filepath.Join(dir, "server.yaml")
	require.NoError(t, os.WriteFile(file, text, 0o600))
	return file
}

// laggingQuorum leaves a majority that needs a follower whose log is behind.
const laggingQuorum = `
duration: 7s
cluster: {nodes: 3}
clients: {count: 1, rate: 2/s}
timeline:
  - {during: 2s..4s, crash: follower}
  - {at: 3900ms, crash: leader}
`

func TestLeadersThatStepDownAreNotASplitVote(t *testing.T) {
	under, err := server.Open(buildServer(t), "-bug=reject-by-error", "-quirk=checkquorum")
	require.NoError(t, err)
	x := scenariotest.Parse(t, laggingQuorum).Explain(1, scenarios.Options{Subject: under})
	require.Regexp(t, `because \d+ leaders stepped down`, x.Summary, x.Text())
	require.NotRegexp(t, "split vote|SYN|FIN", x.Text())
}
