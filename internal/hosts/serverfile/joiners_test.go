package serverfile

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/raft/raftdef"
)

func TestLikelyFounder(t *testing.T) {
	for nodes, want := range map[string]raftdef.NodeID{
		`{n3: {args: [-bootstrap]}}`:                                        3,
		`{n1: {env: {BOOTSTRAP: "false"}}, n2: {env: {BOOTSTRAP: "true"}}}`: 2,
		`{n1: {args: [--join, n2]}, n3: {first_start_args: [--join=n2]}}`:   2,
		`{n3: {args: [-verbose]}}`:                                          1,
		`{n2: {args: [-bootstrap]}, n3: {args: [-bootstrap]}}`:              1,
	} {
		f, err := Parse("server.yaml", []byte("name: a\ncommand: [a]\nnodes: "+nodes))
		require.NoError(t, err)
		require.Equal(t, want, f.LikelyFounder, nodes)
	}
}
