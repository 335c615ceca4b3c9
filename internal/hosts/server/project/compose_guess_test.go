package project_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/server/project"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
)

const someWrites = `
duration: 3s
cluster: {nodes: 3}
clients: {count: 2, rate: 10/s, keys: 2}
expect: [{always: safety}]
`

func TestComposeWithoutConfiguration(t *testing.T) {
	tier.Require(t, tier.CI)
	write := composeProjects(t)
	cluster := func(lines ...string) project.Compose {
		return write(append([]string{"a node 7001 b:7005 c:7002", "b node 7005", "c node 7002"}, lines...)...)
	}
	printed := func(t *testing.T, p project.Compose) string {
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
	t.Run("the file that ends the result can be completed", func(t *testing.T) {
		p := cluster(oddRoute)
		under, _, err := p.Open(t.Context())
		require.NoError(t, err)
		_, template, found := strings.Cut(under.Capabilities().WriteRemedy, "as a second --compose file:\n")
		require.True(t, found)
		second := filepath.Join(filepath.Dir(p.Files[0]), "client.yaml")
		require.NoError(t, os.WriteFile(second, []byte(strings.Replace(template, "PATH", "scribble", 1)), 0o600))
		p.Files = append(p.Files, second)
		under, _, err = p.Open(t.Context())
		require.NoError(t, err)
		require.Empty(t, under.Capabilities().WriteRemedy)
		r := scenariotest.Play(t, someWrites, scenarios.Options{Subject: under})
		require.Equal(t, scenarios.Pass, r.Verdict, "%s\n%s", r.Line(), r.Stack)
		require.Greater(t, r.Ops, r.OpsUnknown)
	})
	t.Run("a service that calls a node is used", func(t *testing.T) {
		text := printed(t, cluster("monitor web 80 a:7001", "blog web 80 db:80", "db web 80"))
		require.Contains(t, text, "add --skip-services blog,db (")
	})
	t.Run("a write is found in the traffic", func(t *testing.T) {
		require.Contains(t, printed(t, cluster("shopper customer 0 a:7001", oddRoute)), "client: POST /scribble appends")
	})
	t.Run("a write may only create keys, and 202 is no acknowledgement", func(t *testing.T) {
		under, summary, err := cluster("x-raftsim: {env: {CREATE: only}}").Open(t.Context())
		require.NoError(t, err)
		require.Contains(t, strings.Join(summary, "\n"), "client: POST /kv/{key}-{number} appends an entry")
		r := scenariotest.Play(t, someWrites, scenarios.Options{Subject: under})
		require.Equal(t, scenarios.Pass, r.Verdict, "%s\n%s", r.Line(), r.Stack)
		require.Contains(t, r.Exemptions, "writes-only-accepted")
	})
	t.Run("the keys of a client without a write apply to the guessed one", func(t *testing.T) {
		under, summary, err := cluster("x-raftsim: {client: {writes: early}}").Open(t.Context())
		require.NoError(t, err)
		require.Contains(t, summary, "client: POST /command appends an entry")
		require.True(t, under.Capabilities().WritesOnlyAccepted)
	})
	t.Run("a refusal before a late first election does not end the start-up check", func(t *testing.T) {
		_, summary, err := cluster("x-raftsim:", "  env: {DELAY: 12s}",
			`  client: {http: {write: {url: "http://{ip}:{port}/command", body: "{value}"}}}`).Open(t.Context())
		require.NoError(t, err)
		require.Contains(t, summary, "protocol: JSON over HTTP")
	})
	t.Run("a rival of the same term is no proxy", func(t *testing.T) {
		p := write("a node 1 b:1 c:1", "b node 1",
			"  c: {image: roles, command: node, environment: {PORT: 1, PEERS: 'a:1 b:1', ID: c, DELAY: 300ms}}",
			"x-raftsim: {client: none}")
		require.Contains(t, printed(t, p), "nodes: a (n1), b (n2), c (n3)")
	})
	t.Run("nodes that look for each other at localhost share it", func(t *testing.T) {
		p := write("a node 7001 localhost:7005 localhost:7002", "b node 7005", "c node 7002")
		require.Contains(t, printed(t, p), "\nlocalhost: shared\n")
		under, summary, err := p.Open(t.Context())
		require.NoError(t, err)
		require.Contains(t, summary, "nodes: a (n1), b (n2), c (n3)")
		r := scenariotest.Play(t, someWrites, scenarios.Options{Subject: under})
		require.Equal(t, scenarios.Pass, r.Verdict, "%s\n%s", r.Line(), r.Stack)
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
			_, err := write(lines...).ServerFile(t.Context())
			require.ErrorContains(t, err, want)
		})
	}
}
