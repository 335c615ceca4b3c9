package commands

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
)

func TestResultsTotalTheCountersAndNameUnusedOnes(t *testing.T) {
	inFolder(t, map[string]string{"idle.yaml": "name: idle\nduration: 2s\nseeds: 1..4\ncluster: {nodes: 3}"})
	under := mine("v1")
	under.Variant = raftdef.Variant{Name: "idea", Counters: []string{"boots", "unused"}}
	boot := under.Boot
	under.Boot = func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		o.Count("boots", 1)
		o.Count = nil // an edited built-in Raft has other counters
		return boot(id, env, o)
	}
	for _, c := range []struct{ command, boots string }{
		{"run idle.yaml", "12"}, {"run idle.yaml --details", "12"}, {"run idle.yaml --strict", "12"},
		{"fuzz --count 3 --out results.jsonl", `[1-9]\d*`}, {"fuzz --count 3 --details", `[1-9]\d*`},
		{"merge results.jsonl", `[1-9]\d*`},
	} {
		got := mysim(t, under, strings.Fields(c.command)...)
		require.Zero(t, got.code, got.out+got.err)
		require.Regexp(t, "counters: +boots "+c.boots+", unused 0\n", got.out+got.err, c.command)
		require.Regexp(t, `(?m)^not tested: +counter unused\b.*it stayed 0`, got.out+got.err, c.command)
		require.NotContains(t, got.out+got.err, "counter boots", c.command)
	}
	require.Regexp(t, "counters: +boots 3, unused 0", mysim(t, under, "replay", "idle.yaml", "--seed", "1").out)
	require.Contains(t, mysim(t, under, "run", "idle.yaml", "--json").out, `"counters":[{"name":"boots","value":3},`)
}
