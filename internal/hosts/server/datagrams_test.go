package server_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/hosts/server/project"
	"raftsim/internal/linux/image"
	"raftsim/internal/linux/image/imagetest"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/scenarios"
)

func TestJSONOverUDP(t *testing.T) {
	nativetest.Require(t)
	binary := filepath.Join(t.TempDir(), "datagrams")
	nativetest.Build(t, binary, "./testdata/datagrams")
	useImages(t, imagetest.Image{
		Tags: []string{"udp:latest"}, Config: image.Config{Entrypoint: []string{"/udp"}},
		Layers: [][]byte{imagetest.Tar(t, imagetest.Executable(t, "udp", binary)...)},
	})
	// Latency near the election timeout makes several nodes campaign in one term.
	const contested = `
duration: 6s
cluster: {nodes: 3}
network: {latency: 100ms..150ms, duplicate: 10%, loss: 5%}
expect: [{always: safety}]
`
	run := func(args string) scenarios.Result {
		under, summary, err := project.OpenContext(t.Context(), writeProject(t, map[string]string{"compose.yaml": `
x-node: &node {image: udp, command: [` + args + `]}
services:
  a: {<<: *node, environment: {ME: a, PEERS: b c}}
  b: {<<: *node, environment: {ME: b, PEERS: a c}}
  c: {<<: *node, environment: {ME: c, PEERS: a b}}
`}))
		require.NoError(t, err)
		require.Contains(t, summary, "nodes: a (n1), b (n2), c (n3)")
		require.Contains(t, strings.Join(summary, "\n"), "JSON over UDP")
		return scenariotest.Play(t, contested, scenarios.Options{Subject: under})
	}
	requireVerdict(t, scenarios.Pass, run("-forget=false"))
	forgetful := run("-forget")
	require.Contains(t, forgetful.Line(), "voted for")
}
