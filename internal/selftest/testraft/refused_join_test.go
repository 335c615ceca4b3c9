package main_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
	"raftsim/scenarios/subject/server"
)

func TestFailedJoinQuotesItsCommand(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	text, err := os.ReadFile("members.yaml")
	require.NoError(t, err)
	program := filepath.Join(filepath.Dir(buildServer(t)), "testraft")
	wrong := strings.NewReplacer("/members/learner/", "/absent/", "./testraft", program).Replace(string(text))
	file := filepath.Join(t.TempDir(), "server.yaml")
	require.NoError(t, os.WriteFile(file, []byte(wrong), 0o600))
	under, err := server.Open(file)
	require.NoError(t, err)

	f := scenariotest.Parse(t, "duration: 5s\ntimeline: [{at: 3s, join: n4}]\nexpect: {members: [n1, n2, n3, n4]}")
	x := f.Explain(1, scenarios.Options{Subject: under})
	require.Regexp(t, `n4 has not joined.* add n4 has failed \d+ times.* 404`, x.Summary)
}
