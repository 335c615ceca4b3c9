package commands

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const ignoredSetting = "name: a\nduration: 1s\nseeds: 1\ncluster: {batch_delay: 1ms}\n" +
	"timeline: [{at: 0s, crash: [n1, n2]}]\nexpect: [{by: 900ms, leader: elected}]\n"

func TestEveryCommandNamesAnIgnoredSetting(t *testing.T) {
	inFolder(t, map[string]string{"a.yaml": ignoredSetting})
	for _, command := range []string{
		"run a.yaml", "run .", "run a.yaml --json", "replay a.yaml", "replay a.yaml --json", "fuzz a.yaml --count 2",
		"sweep a.yaml --vary cluster.nodes=3,4", "shrink a.yaml --seed 1 --runs 3",
	} {
		got := mysim(t, mine("v1"), strings.Fields(command)...)
		require.Contains(t, got.out+got.err, "a.yaml:4: cluster.batch_delay has no effect", command)
	}
	got := raftsim(t, "run", "a.yaml")
	require.NotContains(t, got.out+got.err, "has no effect")
}

func TestFuzzNamesADroppedDeadline(t *testing.T) {
	inFolder(t, map[string]string{"a.yaml": ignoredSetting})
	require.Contains(t, raftsim(t, "fuzz", "a.yaml", "--count", "2").out, "a.yaml:6: expect.leader is not checked")
}

func TestSweepNamesAnAxisThatMadeNoDifference(t *testing.T) {
	inFolder(t, map[string]string{"a.yaml": "name: a\nduration: 1s\nseeds: 1..2\n"})
	got := raftsim(t, "sweep", "a.yaml", "--vary", "cluster.max_reads=1,2", "--vary", "cluster.heartbeat=20ms,40ms")
	require.Contains(t, got.err, "cluster.max_reads made no difference")
	require.NotContains(t, got.err, "cluster.heartbeat made")
}

func TestUnreachedStateIsNamedWithOtherSeeds(t *testing.T) {
	inFolder(t, map[string]string{"a.yaml": "name: a\nduration: 1s\nexpect: [{sometimes: [all-down, leader-elected]}]\n"})
	got := raftsim(t, "run", "a.yaml", "--seeds", "1..2")
	require.Zero(t, got.code)
	require.Contains(t, got.out+got.err, `no run reached "all-down"`)
	require.NotContains(t, got.out+got.err, `"leader-elected"`)
}
