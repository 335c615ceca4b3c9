package commands

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
	"raftsim/raft"
	"raftsim/sim"
)

func TestJUnitFailsTheSameLinesAsTheReport(t *testing.T) {
	inFolder(t, nil)
	got := mysim(t, unrestartableSubject(), "run", "--seed", "1", "--junit", "r.xml")
	require.Equal(t, console.ExitViolation, got.code)
	var failed []string
	for _, c := range readJUnit(t, "r.xml").Cases {
		if c.Failure != nil {
			failed = append(failed, c.Name)
			require.Contains(t, c.Failure.Text, "replay: ")
		}
	}
	require.Len(t, failed, strings.Count(got.out, "  FAIL  "), got.out)
	require.Contains(t, failed, "no-panic")
	require.NotContains(t, failed, "case-election")
}

func TestDefaultReportFitsAScreen(t *testing.T) {
	inFolder(t, nil)
	under := costlySubject(func(id raft.NodeID, world *sim.World) {
		if world.Boots(id) > 1 && id == 1 {
			panic("the first node cannot restart")
		}
		if world.Boots(id) > 1 {
			panic("another node cannot restart")
		}
	})
	got := mysim(t, under, "run")
	require.Equal(t, console.ExitViolation, got.code)
	require.LessOrEqual(t, console.RowsOf(got.out), console.ScreenLines, got.out)
	require.Regexp(t, `\n  \d+ rules +held +all that are not listed below\n`, got.out)
	require.Contains(t, got.out, "check a fix:")
}
