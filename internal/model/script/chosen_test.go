package script_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

func TestInvalidChoicesAreRefused(t *testing.T) {
	const await = "timeline: [{at: 1s, await: {name: a}}]\n"
	for _, c := range [][2]string{
		{"cluster: {disk: {sync: 5ms}}", "write disk_sync: 5ms"},
		{"cluster: {disk_sync: 0s}", "shorter than"},
		{"network: {links: [{between: [all, rest], loss: 1%}]}", "the other end leaves"},
		{"timeline: [{at: 1s, for: 1s..5s, crash: n1}]", "may end at 6s"},
		{"timeline: [{at: 1s, for: 0s..0s, crash: n1}]", "shorter than"},
		{"timeline: [{at: 1s, await: {name: a}}, {after: a, delay: 1s..6s, crash: n1}]", "6s is longer"},
		{"timeline: [{at: 1s, partition: [[n1, c3], rest]}]", `no client "c3"`},
		{"timeline: [{at: 1s, partition: [[n1, c0], rest]}]", `no client "c0"`},
		{"timeline: [{at: 1s, partition: [[n1, c1, c1], rest]}]", "named twice"},
		{"timeline: [{at: 1s, partition: [c1, rest]}]", "a group needs a node"},
		{"timeline: [{at: 1s, crash: c1}]", "only a partition"},
		{"expect: {leader: [n1, follower]}", "no particular node"},
		{"expect: {leader: [n1, node(a)]}", "no await is named"},
		{"expect: {lag: 0, on: random(1)}", "no particular node"},
		{"expect: {lag: 0, commits: 1, on: n1}", "on cannot be used with commits"},
		{`expect: {latency: {cas: "< 1s"}}`, "send no cas"},
		{`expect: {latency: {get: {put: "< 1s"}}}`, `unknown key "put"`},
		{"expect: {after: a, by: 1s, leader: elected}", "no await is named"},
		{await + "expect: {after: a, leader: elected}", "needs a time"},
		{await + "expect: {after: a, never: all-down}", "after cannot be used with never"},
		{"expect: {never: all-dwn}", `did you mean "all-down"`},
		{"expect: {never: all-down, sometimes: all-down}", "remove one of the two"},
	} {
		_, err := script.Read("x.yaml", []byte("name: x\nduration: 5s\nclients: {count: 2}\n"+c[0]))
		require.ErrorContains(t, err, c[1], c[0])
	}
}

func TestLinksToAllAndRest(t *testing.T) {
	rule := func(regions, ends string) *script.LinkRule {
		return &read(t, "network: {regions: {"+regions+"}, links: [{"+ends+", loss: 1%}]}\n").Network.Topology.Links[0]
	}
	all := rule("us: n1", "between: [n3, all]")
	require.True(t, all.Covers(nil, 1, 3) && all.Covers(nil, 3, 2))
	require.False(t, all.Covers(nil, 1, 2))
	require.False(t, rule("us: n1", "between: [all, all]").Covers(nil, raftdef.None, raftdef.None))
	rest := rule("us: [n1, n2]", "from: us, to: rest")
	require.True(t, rest.Covers(nil, 1, 3))
	require.False(t, rest.Covers(nil, 1, 2) || rest.Covers(nil, 3, 1))
	require.False(t, rule("all: n1", "between: [n3, all]").Covers(nil, 3, 2), "a region keeps its name")
}
