package server_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/fault"
	"raftsim/internal/hosts/server"
	"raftsim/internal/hosts/server/project"
	"raftsim/internal/hosts/server/survey"
	"raftsim/internal/model/capability"
	"raftsim/internal/util/tier"
	"raftsim/raft/raftdef"
)

func TestStartupCheckDistinguishesLagFromDivergence(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.CI)
	file := build(t, "journal")
	withDigest := func(output string) string {
		return journalHead + `digest: [{command: [/bin/echo, "` + output + `"], capture: '(?P<index>\d) (?P<hash>.)'}]`
	}
	lagging, diverged := withDigest("{id} x"), withDigest("1 {id}")

	_, err := project.Open(file(lagging))
	require.ErrorContains(t, err, "n1 stays at index 1 while n3 is at 3")
	require.NotContains(t, err.Error(), "diverged")

	generated := project.Generated{
		Name: "generated", Text: []byte(lagging), Dir: filepath.Dir(file(lagging)),
		NewMonitor: func() server.Monitor { return func(raftdef.NodeID, string, *fault.Record) error { return nil } },
	}
	under, notes, err := generated.Open(t.Context())
	require.NoError(t, err)
	require.Contains(t, strings.Join(notes, "\n"), "n1 stays at index 1")
	require.True(t, under.Capabilities().Has(capability.Digests))

	generated.Text = []byte(diverged)
	under, notes, err = generated.Open(survey.ReportingBugs(t.Context()))
	require.NoError(t, err)
	require.Contains(t, notes, "in the start-up check: the replicas do not agree")
	require.NotEmpty(t, under.Capabilities().StartupCase)

	_, err = project.Open(file(diverged))
	require.ErrorContains(t, err, `n1 has "1" at index 1 and n2 has "2" at index 1`)
}
