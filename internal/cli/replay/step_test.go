package replay

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
	"raftsim/scenarios"
)

const (
	faultFree      = "name: calm\nduration: 1s\ncluster: {nodes: 3}\nclients: {count: 2, rate: 20/s, keys: 2}\n"
	missesDeadline = `
name: impatient
duration: 2s
cluster: {nodes: 3, election_timeout: 500ms..1s, heartbeat: 50ms}
timeline: [{at: 10ms, timeout: all}]
expect:
  - {by: 300ms, leader: elected}
`
)

// stepped runs --step with one command per line, and returns the screens that it shows and its diagnostics.
func stepped(t *testing.T, commands, scenario, seed string) ([]string, string) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "x.yaml")
	require.NoError(t, os.WriteFile(path, []byte(scenario), 0o666))
	var out, err strings.Builder
	cmd := Command(console.Streams{In: strings.NewReader(commands), Out: &out, Err: &err, Still: true},
		scenarios.Options{})
	cmd.SetArgs([]string{path, "--step", "--seed", seed})
	require.NoError(t, cmd.ExecuteContext(t.Context()))
	var screens []string
	for screen := range strings.SplitSeq(out.String(), stepHelp+"\n") {
		screens = append(screens, screen)
	}
	require.Empty(t, screens[len(screens)-1])
	return screens[:len(screens)-1], err.String()
}

// From the first event on, and back: the same event shows the same however one came to it.
func TestSteppingForwardsAndBackwards(t *testing.T) {
	screens, got := stepped(t, "n\n\np\nN\nP\ng 42\ng #1\nq\nn\n", faultFree, "1")
	require.Empty(t, got)
	var at []string
	for _, s := range screens {
		at = append(at, strings.TrimSuffix(s[strings.LastIndex(s, "[")+1:], "] "))
		require.Len(t, regexp.MustCompile(`(?m)^[* ] n\d  `).FindAllString(s, -1), 3, "every node is shown")
	}
	total := strings.Fields(at[0])[2]
	for i, id := range []string{"1", "2", "3", "2", "102", "2", "42", "1"} {
		require.Equal(t, id+" of "+total, at[i])
		require.Regexp(t, `(?m)^#`+id+` \S+ \S`, screens[i])
	}
	require.Equal(t, screens[1], screens[3])
	require.Equal(t, screens[1], screens[5])
	require.Len(t, screens, 8, "q quits")
	require.True(t, strings.HasPrefix(screens[0], "pass\n#1 0s n1 boots\n"), screens[0])
	require.Contains(t, screens[1], "#2 0s n2 boots\n  n1  ")
	require.Contains(t, screens[1], "\n* n2  ", "what the event changed is marked")
}

// A run that fails is entered where it failed.
func TestSteppingBeginsAtTheViolation(t *testing.T) {
	screens, _ := stepped(t, "", missesDeadline, "3")
	require.Len(t, screens, 1)
	require.Contains(t, screens[0], "expected a leader by 300ms, but none was elected")
	require.Regexp(t, `\[(\d+) of `, screens[0])
}

func TestSearchingAStep(t *testing.T) {
	screens, got := stepped(t, "/becomes leader\n/\n/ no such thing\ng 99999999\ng x\nfrob\nn\n", faultFree, "1")
	require.Regexp(t, `(?m)^    Node n\d becomes leader$`, screens[1])
	require.Contains(t, got, `contains "becomes leader"`)
	require.Contains(t, got, `contains "no such thing"`)
	require.Contains(t, got, "events range from 1 to ")
	require.Contains(t, got, "g needs an event number")
	require.Contains(t, got, stepHelp)
	require.Len(t, screens, 3, "the last event is as far as it goes")
}
