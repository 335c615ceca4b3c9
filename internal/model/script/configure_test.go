package script_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/script"
)

func TestEveryNodeOptionIsReadAndWritten(t *testing.T) {
	const options = "{pre_vote: true, check_quorum: true, reads: index, batch_delay: 0s, snapshot_every: 1, " +
		"snapshot_keep: 2, snapshot_chunk: 3B, snapshot_write: 4B, max_inflight: 5, max_inflight_bytes: 6B, " +
		"max_uncommitted_bytes: 7B, max_append_bytes: 8B, max_entries: 9, max_apply: 10, max_reads: 11, " +
		"segment_bytes: 12B}"
	s := read(t, "timeline: [{at: 1s, configure: "+options+", on: n2}]\n")
	a := s.Timeline[0].Action.(script.Configure)
	require.Equal(t, script.NodeOptions(), a.Keys)
	require.Equal(t, read(t, "cluster: "+options+"\n").Cluster, a.Apply(s.Cluster))
	require.Equal(t, "at 1s: configure "+options+" on n2", script.FormatEntry(&s.Timeline[0]))
}

func TestUnsafeNodeOptionsAreRefused(t *testing.T) {
	const leases = "cluster: {reads: lease, check_quorum: true}\n"
	for text, want := range map[string]string{
		"timeline: [{at: 1s, configure: {}}]":                             "nothing is changed",
		"timeline: [{at: 1s, configure: n1}]":                             "configure",
		"timeline: [{at: 1s, configure: {prevote: true}}]":                `did you mean "pre_vote"`,
		"timeline: [{at: 1s, configure: {heartbeat: 1ms}}]":               "use the action timeouts",
		"timeline: [{at: 1s, configure: {session_ttl: 1s}}]":              "is the same for all nodes",
		"timeline: [{at: 1s, configure: {reads: lease}}]":                 "only if all nodes have them",
		"timeline: [{during: 1s..2s, configure: {pre_vote: true}}]":       "cannot be undone",
		leases + "timeline: [{at: 1s, configure: {reads: index}}]":        "only if all nodes have them",
		leases + "timeline: [{at: 1s, configure: {check_quorum: false}}]": "on every node",
	} {
		_, err := script.Read("a.yaml", []byte("name: a\nduration: 3s\n"+text))
		require.ErrorContains(t, err, want, text)
	}
}
