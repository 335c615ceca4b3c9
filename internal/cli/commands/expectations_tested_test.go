package commands

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
)

func TestFuzzingNamesTheExpectationsThatItChecked(t *testing.T) {
	inFolder(t, map[string]string{"calm.yaml": "duration: 4s\nexpect: [{by: 3s, leader: elected}, replicas: identical]"})
	const line = "the expectations of calm (leader and replicas)"
	require.Contains(t, exits(t, console.ExitPass, "fuzz calm.yaml --deadlines --count 2 --out calm.jsonl"), line)
	require.Contains(t, exits(t, console.ExitPass, "merge calm.jsonl"), line)
	require.NotContains(t, exits(t, console.ExitPass, "fuzz calm.yaml --count 2"), "the expectations of calm (")
}

func TestChangeThatCostsTheQuorumWasTested(t *testing.T) {
	file := func(lost, change string) string {
		return "duration: 6s\nclients: {count: 1}\nexpect: {downtime: '< 2s'}\n" +
			"timeline: [{at: 0s, timeout: n1}, {at: 1s, crash: " + lost + "}, {at: 2s, " + change + "}]"
	}
	inFolder(t, map[string]string{
		"join.yaml":     file("n3", "join: {nodes: n4, catch_up: false, start: false}"),
		"remove.yaml":   file("n3", "remove: n2"),
		"joint.yaml":    file("n3", "join: {nodes: [n4, n5], catch_up: false, start: false}"),
		"unheeded.yaml": file("[n1, n3]", "remove: n2"),
	})
	for _, verb := range []string{"run", "replay"} {
		for _, name := range []string{"join", "remove", "joint"} {
			require.NotContains(t, exits(t, console.ExitViolation, verb+" "+name+".yaml --seed 1"), "not tested")
		}
		require.Contains(t, exits(t, console.ExitViolation, verb+" unheeded.yaml --seed 1"), "was not committed")
	}
	for _, flag := range []string{"--details", "--json"} {
		require.NotContains(t, exits(t, console.ExitViolation, "replay join.yaml --seed 1 "+flag), "was not committed")
		require.Contains(t, exits(t, console.ExitViolation, "replay unheeded.yaml --seed 1 "+flag), "was not committed")
	}
}
