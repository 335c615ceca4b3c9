package main_test

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/scenarios/subject/server"
)

func TestStartupCheckPointsToTheServersBug(t *testing.T) {
	t.Parallel()
	file := buildServer(t)
	_, err := server.Open(file, "-members", "-bug=apply-panics")
	require.ErrorContains(t, err, "look for a bug in the server")
	require.NotContains(t, err.Error(), "check the ports")

	_, err = server.Open(file, "-members", "-bug=apply-drops-writes")
	require.ErrorContains(t, err, "had acknowledged the write of that value")

	_, err = server.Open(file, "-no-such-flag")
	require.ErrorContains(t, err, "exited with code 2")
	require.NotContains(t, err.Error(), "look for a bug in the server")
}

func TestExitedNodeIsNotTakenForAWrongPort(t *testing.T) {
	t.Parallel()
	file := buildServer(t)
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	// n1 has no majority, so the check cannot pass before the exits, and n1 has campaigned by then.
	const exits = "{command: [sh, -c, 'sleep 3; exit 7']}"
	text = append(text, "nodes: {n2: "+exits+", n3: "+exits+"}\n"...)
	require.NoError(t, os.WriteFile(file, text, 0o600))
	_, err = server.Open(file)
	require.ErrorContains(t, err, "exited with code 7")
	require.NotContains(t, err.Error(), "check the ports")
}
