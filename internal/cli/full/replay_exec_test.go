package full

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/util/tier"
)

func TestReplayExec(t *testing.T) {
	tier.Require(t, tier.CI)
	nativetest.Require(t, "awk", "BEGIN {}")
	binary := filepath.Join(t.TempDir(), "journal")
	nativetest.Go(t, "build", "-o", binary, "../../hosts/server/testdata/journal")
	inFolder(t, map[string]string{
		"server.yaml": "name: journal\ncommand: [" + binary + `, "-name={name}"]
service: "db{id}"
client: {http: {write: {url: "http://{ip}:7000/{key}?set={value}"}}}`,
		"s.yaml": "name: s\nduration: 3s\nclients: {rate: 0/s}\n" +
			"timeline: [{at: 1s, burst: 1}, {during: 2s..2500ms, crash: n2}]",
	})
	replay := func(args ...string) []string {
		return append([]string{"replay", "s.yaml", "--seed", "1", "--server", "server.yaml"}, args...)
	}
	const count = "all: echo {name} $(wc -l < log-7) | awk '{print}'"
	require.Equal(t, "n1 0\nn2 0\nn3 0\n", raftsim(t, replay("--at", "900ms", "--exec", count)...).out)
	got := raftsim(t, replay("--at", "2200ms", "--exec", count, "--exec", "db3: echo oops >&2; exit 7")...)
	require.Equal(t, "n1 1\nn3 1\n", got.out)
	require.Regexp(t, `n3 at \S+ echo oops`, got.err, "a service names its node")
	require.Contains(t, got.err, "oops\nthe command exited with code 7")
	require.Equal(t, console.ExitViolation, got.code)

	for _, c := range []struct{ at, exec, want string }{
		{"2200ms", "n2: ls", "n2 is down or paused at 2.2s"},
		{"1900ms", "n2: sleep 1", "the scenario interrupted n2 at 2s"},
		{"1s", "n4: ls", `there is no node "n4"`},
		{"1s", "ls -l", "want a node and a command"},
		{"1h", "n1: ls", "choose an earlier --at"},
	} {
		got := raftsim(t, replay("--at", c.at, "--exec", c.exec)...)
		require.Equal(t, console.ExitUsage, got.code, c.exec)
		require.Contains(t, got.err, c.want)
	}
	require.Contains(t, raftsim(t, replay("--exec", "n1: ls")...).err, "--exec needs --at")
	require.Contains(t, raftsim(t, "replay", "s.yaml", "--at", "1s", "--exec", "n1: ls").err, "add --server")
}
