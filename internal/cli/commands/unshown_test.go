package commands

import (
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
)

func TestUnreachedStateFailsWheneverTheFilesSeedsRan(t *testing.T) {
	inFolder(t, map[string]string{
		"unreached.yaml": calm + "  - sometimes: [leader-crashed]\n",
		"reached.yaml":   calm + "  - sometimes: [leader-elected]\n",
	})
	for seeds, want := range map[string]int{"1..6": 1, "3..4,1..2": 1, "4,3,2,1": 1, "2..6": 0, "1..2,4..6": 0} {
		require.Equal(t, want, raftsim(t, "run", "unreached.yaml", "--seeds", seeds).code, seeds)
		require.Equal(t, want, raftsim(t, "sweep", "unreached.yaml", "--vary", "cluster.nodes=3", "--seeds", seeds).code)
	}
	require.Zero(t, raftsim(t, "sweep", "reached.yaml", "--vary", "cluster.nodes=3").code)
}

func TestProbesOfNodesThatCannotBootAreInconclusive(t *testing.T) {
	const head = "name: dead\nduration: 2s\nseeds: 1..3\ncluster: {nodes: 3}\nclients: {count: 2}\n"
	const lies = "timeline: [{at: 0s, disk: {sync: lies, unsynced: lost}}]\n"
	const audit = "expect: [audit]\n"
	inFolder(t, map[string]string{"dead.yaml": head + lies + audit, "healthy.yaml": head + audit})
	got := raftsim(t, "run", "dead.yaml")
	require.Equal(t, console.ExitInconclusive, got.code, got.out)
	require.Contains(t, got.out, "only 0 of 3 voters came back")
	require.Zero(t, raftsim(t, "run", "healthy.yaml").code)

	const trial = "expect: [{interrupt: write, step: end, fault: crash-all}]\n"
	inFolder(t, map[string]string{"dead.yaml": head + lies + trial, "healthy.yaml": head + trial})
	got = raftsim(t, "run", "dead.yaml")
	require.Equal(t, console.ExitInconclusive, got.code, got.out)
	require.Contains(t, got.out, "voters came back")
	require.Zero(t, raftsim(t, "run", "healthy.yaml").code)
}

func TestFuzzRefusesATestThatItWouldDrop(t *testing.T) {
	for _, name := range []string{"interrupt/join", "rules/previous-entry", "rules/previous-entry:skip=crash"} {
		got := raftsim(t, "fuzz", name, "--count", "1")
		require.Equal(t, 2, got.code, name)
		require.Contains(t, got.err, "would leave out its test")
	}
	require.Zero(t, raftsim(t, "fuzz", "cases/election", "--count", "1").code)
}

func TestCheckDeterminismRepeatsEveryTrial(t *testing.T) {
	runs := regexp.MustCompile(`(?m)^(\d+) runs`)
	plain := runs.FindStringSubmatch(raftsim(t, "run", "interrupt/restart").out)
	require.NotNil(t, plain)
	got := raftsim(t, "run", "interrupt/restart", "--check-determinism")
	require.Zero(t, got.code)
	require.Contains(t, got.out, plain[1]+" runs repeated")
}
