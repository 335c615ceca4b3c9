package commands

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const ignoredSetting = "name: a\nduration: 1s\nseeds: 1\ncluster: {batch_delay: 1ms, max_reads: 2, disk: linux}\n" +
	"timeline: [{at: 0s, crash: [n1, n2]}, {at: 0s, configure: {max_apply: 1}}]\n" +
	"expect: [{by: 900ms, leader: elected}]\n"

func TestEveryCommandNamesIgnoredSettings(t *testing.T) {
	inFolder(t, map[string]string{"a.yaml": ignoredSetting})
	for _, c := range []struct{ command, file string }{
		{command: "run a.yaml"}, {command: "run ."}, {command: "run a.yaml --json"},
		{command: "replay a.yaml"}, {command: "replay a.yaml --json"},
		{command: "fuzz a.yaml --count 2"}, {command: "fuzz a.yaml --count 2 --json"},
		{command: "sweep a.yaml --vary cluster.nodes=3,4"}, {command: "shrink a.yaml --seed 1 --runs 3"},
		{command: "retest a.yaml --seed 1"},
		{"replay a.yaml --report a.html", "a.html"}, {"run a.yaml --junit a.xml", "a.xml"},
		{"fuzz a.yaml --count 2 --junit b.xml", "b.xml"},
	} {
		got := mysim(t, mine("v1"), strings.Fields(c.command)...)
		text := got.out + got.err
		if c.file != "" {
			written, err := os.ReadFile(c.file)
			require.NoError(t, err, text)
			text = string(written)
		}
		for _, key := range []string{
			"4: cluster.batch_delay", "4: cluster.max_reads", "4: cluster.disk", "5: timeline.configure.max_apply",
		} {
			assert.True(t, strings.Contains(text, "a.yaml:"+key+" has no effect"), "%s lacks line %s", c.command, key)
		}
	}
	got := raftsim(t, "run", "a.yaml")
	require.NotContains(t, got.out+got.err, "batch_delay has no effect")
}

func TestSweepRefusesToVaryAnIgnoredKey(t *testing.T) {
	inFolder(t, map[string]string{"a.yaml": ignoredSetting})
	got := mysim(t, mine("v1"), "sweep", "a.yaml", "--vary", "cluster.max_apply=1,2")
	require.Equal(t, 2, got.code, got.out)
	require.Contains(t, got.err, "cluster.max_apply has no effect")
	require.Empty(t, got.out)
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
	got := raftsim(t, "run", "--details", "a.yaml", "--seeds", "1..2")
	require.Zero(t, got.code)
	require.Contains(t, got.out+got.err, `no run reached "all-down"`)
	require.NotContains(t, got.out+got.err, `"leader-elected"`)
}
