package commands

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
)

func TestWalksPassOnTheUsersCluster(t *testing.T) {
	inFolder(t, map[string]string{"slow.yaml": slowCluster})
	require.Contains(t, exits(t, console.ExitPass, "fuzz slow.yaml --strategy walks --seed 1 --print"), "1s..2s")
	require.Contains(t, exits(t, console.ExitPass, "fuzz slow.yaml --strategy walks --count 10"), "all passed")
}

func TestShrinkAndReplayNameTheNecessaryActivities(t *testing.T) {
	inFolder(t, map[string]string{"walk.yaml": `
name: walk
duration: 4s
timeline:
  - {at: 1s, await: {name: a}}
  - {after: a, for: 10ms, pause: n3, activity: stall-1}
  - {after: a, delay: 100ms, crash: n1, activity: crash-2}
  - {after: a, delay: 200ms, for: 10ms, pause: n3, activity: stall-3}
  - {after: a, delay: 900ms, crash: n2, activity: crash-4}
expect: [{leaderless: "< 1500ms"}]
`})
	got := raftsim(t, "shrink", "walk.yaml", "--seed", "1", "--out", "small.yaml")
	small, err := os.ReadFile("small.yaml")
	require.NoError(t, err, got)
	require.Contains(t, string(small), "# Activities that remain: crash-")
	require.NotContains(t, string(small), "stall-")
	require.Regexp(t, `activities before the failure:\s+stall-1 at 1s, crash-2 at 1.1s, stall-3 at 1.2s, crash-4`,
		raftsim(t, "replay", "walk.yaml", "--seed", "1", "--details").out)
}

func TestLogShowsTimersOnlyOnRequest(t *testing.T) {
	inFolder(t, map[string]string{"crash.yaml": "name: c\nduration: 2s\ntimeline: [{at: 1s, crash: leader}]\n"})
	const fired = `the election timer of n\d was due \S+ after .*, and fired after \d+ms`
	require.Regexp(t, fired, exits(t, console.ExitPass, "replay crash.yaml --seed 1 --log=timers"))
	require.NotRegexp(t, fired, exits(t, console.ExitPass, "replay crash.yaml --seed 1 --log"))
}

func TestTimeoutsThatElectNoLeaderAreAnOutage(t *testing.T) {
	inFolder(t, nil)
	got := raftsim(t, "fuzz", "fuzz-timeouts@cluster.election_timeout=150ms", "--seed", "1", "--count", "40")
	require.NotContains(t, got.out, "follower-behind")
	require.Regexp(t, `worst outage: a healthy quorum had no leader for [\d.]+s from`, got.out)
}

func TestResumeRefusesAnEditedCluster(t *testing.T) {
	inFolder(t, map[string]string{"c.yaml": "name: c\nduration: 1s\n"})
	const command = "fuzz fuzz-timeouts-on:c.yaml --count 3 --resume a.jsonl"
	exits(t, console.ExitPass, command)
	require.NoError(t, os.WriteFile("c.yaml", []byte("name: c\nduration: 1s\ncluster: {nodes: 7}\n"), 0o600))
	exits(t, console.ExitUsage, command)
}
