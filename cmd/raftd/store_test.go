package main

import (
	"bytes"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/raft/kv"
)

// What somebody else has written does not command the terminal of who reads it. A program that reads it gets it as it is.
func TestValuesReachATerminalAsText(t *testing.T) {
	t.Parallel()
	at := freeAddress(t)
	n := startNode(t, "--id", "n1", "--data", t.TempDir(), "--listen", at, "--peers", "n1="+at)
	n.says(t, "Node n1 becomes leader")
	const value = "red\x1b[31m\u009b2J\nnext"
	require.Zero(t, raftd(t, "put", "k", value, "--endpoints", at).code)
	require.Equal(t, value+"\n", raftd(t, "get", "k", "--endpoints", at).out)
	got := raftd(t, "cas", "k", "x", "y", "--endpoints", at)
	require.Equal(t, said{exitNot, "", `raftd: nothing was written: the value is "red\x1b[31m\u009b2J\nnext"` + "\n"}, got)
	require.Contains(t, raftd(t, "get", "k", "--json", "--endpoints", at).out, `"value":"red\u001b[31m\u009b2J\nnext"`)

	var out, err bytes.Buffer
	require.Zero(t, execute(t.Context(), []string{"get", "k", "--endpoints", at}, streams{out: &out, err: &err, terminal: true}))
	require.Equal(t, `red\x1b[31m\u009b2J`+"\nnext\n", out.String())
	require.NotContains(t, raftd(t, "get", "k", "--config", "no\x1b[31m").err, "\x1b")
}

// A value that is too large is not said to have a byte too many, whatever it has.
func TestAValueThatIsTooLarge(t *testing.T) {
	f, err := os.Open(write(t, "large", strings.Repeat("x", 3*kv.MaxValue)))
	require.NoError(t, err)
	defer f.Close()
	stdin := os.Stdin
	defer func() { os.Stdin = stdin }()
	os.Stdin = f
	got := raftd(t, "put", "k", "-", "--endpoints", "127.0.0.1:1")
	require.Equal(t, exitUsage, got.code)
	require.Equal(t, "raftd: standard input has more than 1048576 bytes, the maximum size of a value\n", got.err)
}
