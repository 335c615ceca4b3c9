package server_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/scenariotest"
	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/hosts/server"
	"raftsim/internal/linux/image"
	"raftsim/internal/linux/image/imagetest"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
)

func TestComposeWithoutConfiguration(t *testing.T) {
	tier.Require(t, tier.CI)
	project := composeProjects(t)
	cluster := func(lines ...string) server.Compose {
		return project(append([]string{"a node 7001 b:7005 c:7002", "b node 7005", "c node 7002"}, lines...)...)
	}
	printed := func(t *testing.T, p server.Compose) string {
		text, err := p.ServerFile(t.Context())
		require.NoError(t, err)
		return string(text)
	}
	const oddRoute = "x-raftsim: {env: {WRITE: scribble}}"

	t.Run("a write is found in the source, and until then a client is printed", func(t *testing.T) {
		p := cluster(oddRoute)
		require.Contains(t, printed(t, p), `
#     services:
#       a: {x-raftsim: {port: 7001}}
#       b: {x-raftsim: {port: 7005}}
#       c: {x-raftsim: {port: 7002}}
#     x-raftsim:
#       client: {http: {write: {method: POST, url: "http://{ip}:{port}/PATH",`)
		source := filepath.Join(filepath.Dir(p.Files[0]), "server.js")
		require.NoError(t, os.WriteFile(source, []byte(`app.post("/scribble", draw)`), 0o600))
		require.Contains(t, printed(t, p), "client: POST /scribble appends an entry")
	})
	t.Run("a write is found in the traffic", func(t *testing.T) {
		require.Contains(t, printed(t, cluster("shopper customer 0 a:7001", oddRoute)), "client: POST /scribble appends")
	})
	t.Run("a write may only create keys, and 202 is no acknowledgement", func(t *testing.T) {
		under, summary, err := cluster("x-raftsim: {env: {CREATE: only}}").Open(t.Context())
		require.NoError(t, err)
		require.Contains(t, strings.Join(summary, "\n"), "client: POST /kv/{key}-{number} appends an entry")
		r := scenariotest.Play(t, someWrites, scenarios.Options{Subject: under})
		requireVerdict(t, scenarios.Pass, r)
		require.Contains(t, r.Exemptions, "writes-only-accepted")
	})
	t.Run("a refusal before a late first election does not end the start-up check", func(t *testing.T) {
		_, summary, err := cluster("x-raftsim:", "  env: {DELAY: 12s}",
			`  client: {http: {write: {url: "http://{ip}:{port}/command", body: "{value}"}}}`).Open(t.Context())
		require.NoError(t, err)
		require.Contains(t, summary, "protocol: JSON over HTTP")
	})
	t.Run("a rival of the same term is no proxy", func(t *testing.T) {
		p := project("a node 1 b:1 c:1", "b node 1",
			"  c: {image: roles, command: node, environment: {PORT: 1, PEERS: 'a:1 b:1', ID: c, DELAY: 300ms}}",
			"x-raftsim: {client: none}")
		require.Contains(t, printed(t, p), "nodes: a (n1), b (n2), c (n3)")
	})
	t.Run("nodes that look for each other at localhost share it", func(t *testing.T) {
		p := project("a node 7001 localhost:7005 localhost:7002", "b node 7005", "c node 7002")
		require.Contains(t, printed(t, p), "\nlocalhost: shared\n")
		under, summary, err := p.Open(t.Context())
		require.NoError(t, err)
		require.Contains(t, summary, "nodes: a (n1), b (n2), c (n3)")
		requireVerdict(t, scenarios.Pass, scenariotest.Play(t, someWrites, scenarios.Options{Subject: under}))
	})
	t.Run("the client gets the listening port that answers it", func(t *testing.T) {
		text := printed(t, cluster("  gateway: {image: roles, command: idle, ports: ['80:80']}", "x-raftsim:",
			"  env: {METRICS: 900}", `  client: {http: {write: {url: "http://{ip}:{port}/command", body: "{value}"}}}`))
		require.Contains(t, text, "{port} is a listening port: 7001 on a, 7005 on b, 7002 on c")
	})
	t.Run("services that cannot run are left out", func(t *testing.T) {
		text := printed(t, cluster("  ui: {build: ., depends_on: [a]}",
			"  lab: {image: other, volumes: ['/var/run/docker.sock:/docker.sock']}"))
		require.Contains(t, text, "left out, because no node needs them: ui (no image); lab (volumes has a real socket")
		require.NotContains(t, text, "services:")
	})
	for want, lines := range map[string][]string{
		"the nodes try to reach d: cannot find the image absent": {
			"a node 1 b:1 c:1 d:1", "b node 1", "c node 1", "  d: {image: absent}",
		},
		"c depends on db: cannot find the image absent": {
			"a node 1 b:1 c:1", "b node 1", "  db: {image: absent}",
			"  c: {image: roles, command: node, environment: {PORT: 1}, depends_on: [db]}",
		},
		"without db, the other services do not work": {"a typo 1", "b typo 1", "  db: {image: absent}"},
	} {
		t.Run(want, func(t *testing.T) {
			_, err := project(lines...).ServerFile(t.Context())
			require.ErrorContains(t, err, want)
		})
	}
}

func TestNATSIsRecognizedInAnImage(t *testing.T) {
	nativetest.Require(t, "nats-server", "--version")
	useImages(t, imagetest.Image{
		Tags: []string{"queue:latest"}, Config: image.Config{Entrypoint: []string{"nats-server"}},
		Layers: [][]byte{imagetest.Tar(t, imagetest.Programs(t, "nats-server")...)},
	})
	text := "services:\n"
	for name := range strings.FieldsSeq("a b c") {
		text += "  " + name + ": {image: queue, command: '--name=" + name + " --port=4333 --js --sd=/data " +
			"--cluster_name=c --cluster=nats://0.0.0.0:3000 --routes=nats://a:3000,nats://b:3000,nats://c:3000'}\n"
	}
	under, summary, err := server.OpenContext(t.Context(), writeProject(t, map[string]string{"compose.yaml": text}))
	require.NoError(t, err)
	require.Subset(t, summary, []string{"nodes: a (n1), b (n2), c (n3)", "client: a JetStream stream"})
	require.NotContains(t, strings.Join(summary, "\n"), "are not used")
	require.NotEmpty(t, under.Excludes, "skip_faults of the built-in file")
}
