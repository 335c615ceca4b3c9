package main_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/model/interruption"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
	"raftsim/scenarios/subject/server"
)

// Only the followers restart, so the first candidate is a node that has acknowledged the lost entries.
func TestIgnoredDiskErrorIsNamedAsTheCause(t *testing.T) {
	t.Parallel()
	const scenario = `
name: disk-errors
duration: 8s
cluster: {nodes: 3}
clients: {count: 1, rate: 10/s, mix: {put: 100%}}
timeline:
  - {during: 3s..4500ms, disk: DISK, on: all}
  - {during: 4s..4500ms, crash: followers}
  - {at: 4s, crash: leader}
`
	file := buildServer(t)
	explain := func(disk, flag string, seed uint64) string {
		under, err := server.Open(file, flag)
		require.NoError(t, err)
		f, err := scenarios.Parse("disk-errors.yaml", []byte(strings.Replace(scenario, "DISK", disk, 1)))
		require.NoError(t, err)
		o := scenarios.Options{Subject: under}
		r := f.Run(seed, o)
		require.Equal(t, "durable-promises", r.Property, r.Line())
		x := f.Again(&r, o).Explain()
		return x.Text()
	}
	const cause = "while its disk was returning errors"
	for seed := range nativetest.Seeds(t) {
		require.Contains(t, explain("{fail: sync}", "-option=save-error-ignored", seed), cause)
		require.NotContains(t, explain("{sync: 2ms}", "-bug=entries-not-saved,term-not-saved", seed), cause)
	}
}

func TestInjectedFileErrorIsNamedAsTheCause(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	file := buildServer(t)
	for _, c := range []struct{ bug, fault, activity, want string }{
		{"sync-retried", interruption.FileError, interruption.Write, "after a sync of /node/journal had failed"},
		{"read-error-ignored", interruption.FileError, interruption.Restart, "although a read of /node/journal had failed"},
		{"open-error-ignored", interruption.FileError, interruption.Restart, "although it could not open /node/term.json"},
		{"no-space-retried", interruption.NoSpace, interruption.Write, "ENOSPC, which fsync(2) describes for NFS"},
		{"read-only-tolerated", interruption.ReadOnly, interruption.Write, "of /node/journal fails"},
	} {
		r, explanation := firstFailure(t, withFlags(t, file, "-storage="+c.bug), c.fault, c.activity)
		require.Contains(t, strings.Join(strings.Fields(explanation+r.Line()), " "), c.want)
	}
}
