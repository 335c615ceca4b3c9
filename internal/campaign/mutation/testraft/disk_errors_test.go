package main_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/server"
	"raftsim/scenarios"
)

func TestIgnoredDiskErrorIsNamedAsTheCause(t *testing.T) {
	const scenario = `
name: disk-errors
duration: 8s
cluster: {nodes: 3}
clients: {count: 1, rate: 10/s, mix: {put: 100%}}
timeline:
  - {during: 3s..4500ms, disk: DISK, on: all}
  - {during: 4s..4500ms, crash: all}
`
	file := buildServer(t)
	explain := func(disk, flag string) string {
		under, err := server.Open(file, flag)
		require.NoError(t, err)
		f, err := scenarios.Parse("disk-errors.yaml", []byte(strings.Replace(scenario, "DISK", disk, 1)))
		require.NoError(t, err)
		o := scenarios.Options{Subject: under}
		r := f.Run(1, o)
		require.Equal(t, "durable-promises", r.Property, r.Line())
		x := f.Again(&r, o).Explain()
		return x.Text()
	}
	const cause = "while its disk was returning errors"
	require.Contains(t, explain("{fail: sync}", "-option=save-error-ignored"), cause)
	require.NotContains(t, explain("{sync: 2ms}", "-bug=entries-not-saved,term-not-saved"), cause)
}
