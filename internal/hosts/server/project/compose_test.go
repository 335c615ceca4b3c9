package project_test

import (
	"context"
	"os"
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

// composeProjects provides the images roles, other and arm. The returned function writes a compose file from lines of
// the form "NAME ROLE PORT [PEER...]", or lines of YAML that start with "x-" or a space.
func composeProjects(t *testing.T) func(lines ...string) project.Compose {
	t.Helper()
	nativetest.Require(t)
	binary := filepath.Join(t.TempDir(), "roles")
	nativetest.Build(t, binary, "./testdata/roles")
	roles := imagetest.Image{
		Tags: []string{"roles:latest", "other:latest"}, Config: image.Config{Entrypoint: []string{"/roles"}},
		Layers: [][]byte{imagetest.Tar(t, imagetest.Executable(t, "roles", binary)...)},
	}
	t.Setenv(image.SourcesVariable, imagetest.Save(t, roles, imagetest.Image{
		Tags: []string{"arm:latest"}, Architecture: "riscv64",
	}))
	t.Setenv(image.CacheVariable, t.TempDir())
	return func(lines ...string) project.Compose {
		text := "name: shop\nservices:\n"
		for _, line := range lines {
			if w := strings.Fields(line); line[0] != ' ' && !strings.HasPrefix(line, "x-") {
				line = "  " + w[0] + ": {image: roles, command: " + w[1] + ", environment: {PORT: " + w[2] +
					", PEERS: '" + strings.Join(w[3:], " ") + "'}}"
			}
			text += line + "\n"
		}
		path := filepath.Join(t.TempDir(), "compose.yaml")
		require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
		return project.Compose{Files: []string{path}}
	}
}

func TestCompose(t *testing.T) {
	write := composeProjects(t)
	t.Run("nodes and a write are found, and the printed file is the same subject", func(t *testing.T) {
		p := write("a node 7001 b:7005 c:7002", "b node 7005", "c node 7002", "tester tester 0 a:7001 b:7005",
			"monitor web 80 a:7001")
		under, summary, err := project.OpenContext(t.Context(), p.Files[0])
		require.NoError(t, err)
		require.Subset(t, summary, []string{
			"nodes: a (n1), b (n2), c (n3)", "other services, which are not crashed: monitor, tester",
			"client: POST /command appends an entry",
			"no request was found that reads a key; to check reads too, describe one under client",
		})
		text, err := p.ServerFile(t.Context())
		require.NoError(t, err)
		require.Contains(t, string(text), "port: 7005")
		require.Contains(t, strings.Join(summary, "\n"), `{unknown: ['"result": *"ask node']}`,
			"a follower's refusal is no acknowledgement")

		const calm = "duration: 3s\ncluster: {nodes: 3}\nclients: {count: 1, rate: 5/s}\nexpect: [{always: safety}]"
		saved := filepath.Join(filepath.Dir(p.Files[0]), "server.yaml")
		require.NoError(t, os.WriteFile(saved, text, 0o600))
		r := scenariotest.Play(t, calm, scenarios.Options{Subject: under})
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		require.Greater(t, r.Ops, r.OpsUnknown)
		require.Equal(t, r.Fingerprint, scenariotest.Play(t, calm, open(t, saved)).Fingerprint)
	})
	t.Run("a node is two services", func(t *testing.T) {
		_, summary, err := write("vote1 votes 1 vote2:1 vote3:1", "vote2 votes 1", "vote3 votes 1",
			"log1 log 2 log2:2 log3:2", "log2 log 2", "log3 log 2").Open(t.Context())
		require.NoError(t, err)
		require.Contains(t, summary, "nodes: log1 + vote1 (n1), log2 + vote2 (n2), log3 + vote3 (n3)")
		require.Contains(t, strings.Join(summary, "\n"), "RequestVoteReply: term, vote_granted")
		require.Contains(t, strings.Join(summary, "\n"), "AppendEntriesReply: term, success")
	})
	t.Run("an undecoded protocol needs other evidence", func(t *testing.T) {
		text, err := write("a web 1 b:1", "b web 1 c:1 a:1", "c web 1 a:1", "  d: {image: other, command: idle}",
			"x-raftsim: {log: {leader: leads}}").ServerFile(t.Context())
		require.NoError(t, err)
		require.Contains(t, string(text), "# nodes: a (n1), b (n2), c (n3)\n")
	})
	for name, c := range map[string]struct {
		lines []string
		want  []string
	}{
		"a node exits": {
			[]string{"a node 1 b:1 c:1", "b node 1", "c typo 1"},
			[]string{"c exited with code 1", "check its command", "last output of c:", "unknown role typo"},
		},
		"a node never listens": {
			[]string{"a node 1 b:1 c:1", "b node 1", "c idle 1"}, []string{"c listens on no TCP port"},
		},
		"no Raft": {
			[]string{"a web 1", "b web 1 a:1 db:5432", "  c: {image: roles, profiles: [raft]}"},
			[]string{"no service speaks Raft", "--profile with one of raft", "unresolved names: db"},
		},
		"a proxy relays the messages": {
			[]string{"a node 1 proxy:1/b:1 proxy:1/c:1", "b node 1", "c node 1", "proxy proxy 1"},
			[]string{"pass through proxy"},
		},
		"a missing image":      {[]string{"  a: {build: .}"}, []string{"cannot find the image shop-a in", "docker save"}},
		"another architecture": {[]string{"  a: {image: arm}"}, []string{"service a", "linux/riscv64"}},
		"a missing program":    {[]string{"  a: {image: roles, entrypoint: /serve}"}, []string{"/serve"}},
	} {
		t.Run(name, func(t *testing.T) {
			_, _, err := write(c.lines...).Open(t.Context())
			for _, want := range c.want {
				require.ErrorContains(t, err, want)
			}
		})
	}
	t.Run("cancellation", func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		_, _, err := write("a idle 1").Open(ctx)
		require.ErrorIs(t, err, context.Canceled)
	})
}

func open(t *testing.T, name string) scenarios.Options {
	t.Helper()
	under, err := project.Open(name)
	require.NoError(t, err)
	return scenarios.Options{Subject: under}
}
