package commands

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// outputInOneLine runs a command, and returns its output in one line.
func outputInOneLine(t *testing.T, command string) string {
	got := raftsim(t, strings.Fields(command)...)
	return unwrapped(got.out + got.err)
}

func TestFailureNamesEntriesWithoutEffect(t *testing.T) {
	const text = "name: idle\nduration: 3s\ntimeline:\n  - {at: 1s, %s}\n  - {at: 2500ms, pause: n1}\n" +
		"expect: {during: 1s..2s, elections: 9}"
	for action, note := range map[string]string{
		"restart: n2": "line 4: restart: its nodes were not down (to reboot a running node, use crash with for)",
		"stop: n2":    "line 4: stop: the subject is not a real server (to take a node down, use crash with for)",
	} {
		inFolder(t, map[string]string{"idle.yaml": fmt.Sprintf(text, action)})
		for _, command := range []string{"run", "run --details --junit out.xml", "replay", "replay --details"} {
			got := outputInOneLine(t, command+" idle.yaml --seed 1")
			require.Equal(t, 1, strings.Count(got, note), got)
			require.NotContains(t, got, "line 5: pause", "the run has ended before it, or it took effect")
			require.NotContains(t, got, "the scenario restarts")
		}
		report, err := os.ReadFile("out.xml")
		require.NoError(t, err)
		require.Contains(t, string(report), note)
	}
}

func TestUndeclaredKnobIsNamed(t *testing.T) {
	inFolder(t, nil)
	for _, name := range []string{
		"basic-election@knobs.absent=1", "fuzz:knobs=n2.absent=1", "rules/failover:knobs=absent=1",
	} {
		require.Regexp(t, "list absent under Knobs|has no knob absent", outputInOneLine(t, "run --seed 1 "+name))
	}
}
