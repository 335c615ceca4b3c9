package commands

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/internal/util/cmdline"
	"raftsim/raft"
	"raftsim/scenarios"
	"raftsim/sim"
)

func TestResultWithManyBugsFitsAScreen(t *testing.T) {
	inFolder(t, nil)
	under := costlySubject(func(id raft.NodeID, world *sim.World) {
		if world.Boots(id) > 1 {
			panic(fmt.Sprintf("bug%c %s", 'a'+rune(world.Event()%26), strings.Repeat("with a long message ", 8)))
		}
	})
	got := mysim(t, under, "run")
	require.Equal(t, ExitViolation, got.code)
	require.LessOrEqual(t, rowsOf(got.out), screenLines, got.out)
	require.Regexp(t, `\n\d+ other failures: `, got.out)
	require.Contains(t, got.out, "check a fix:")
	require.Contains(t, got.out, "--details")

	whole := mysim(t, under, "run", "--details").out
	require.Greater(t, rowsOf(whole), screenLines)
	require.NotContains(t, whole, "other failures")
}

func TestPassFitsHalfAScreen(t *testing.T) {
	inFolder(t, nil)
	got := mysim(t, correctSubject(), "run", "--effort", "quick", "--skip-faults", "crash,pause")
	require.LessOrEqual(t, rowsOf(got.out), passLines+1, got.out)
	require.Contains(t, got.out, "\nnot tested: ")
}

func TestMergedLinesNameEveryIncompleteTest(t *testing.T) {
	lines := []assess.Line{
		{Name: "a", Outcome: rule.Partly}, {Name: "b", Outcome: assess.Failed}, {Name: "c", Outcome: rule.Partly},
		{Name: "d", Outcome: rule.NotProvoked},
	}
	require.Equal(t, lines, mergeLines(lines, "rule", clipReasons))
	want := []assess.Line{{Title: "2 rules", Outcome: rule.Partly, Text: "a, c"}, lines[1], lines[3]}
	require.Equal(t, want, mergeLines(lines, "rule", mergeIncomplete))
}

func TestProseIsWrappedAndCommandsAreNot(t *testing.T) {
	var out strings.Builder
	s, long := Streams{Out: &out, brevity: mergePasses}, strings.Repeat("word ", 30)+"end"
	s.Printf("  %s\n", long)
	require.Equal(t, "  "+long[:114]+"\n    "+long[115:]+"\n", out.String())

	out.Reset()
	s.Printf("%s\n", cmdline.Command{Verb: "replay", Scenario: long})
	require.Equal(t, 1, strings.Count(out.String(), "\n"))
	require.Equal(t, 2, rowsOf(out.String()))
	require.Equal(t, 1, rowsOf(red+strings.Repeat("é", screenColumns)+plain+"\n"))
}

func TestListOfChecksIsWrapped(t *testing.T) {
	var checks triage.SkippedChecks
	checks.Add(&scenarios.Result{Checked: script.Properties(), NotJudged: []string{"refinement: no log"}})
	require.Greater(t, columnsOf(checks.Summary()), screenColumns)
	var out strings.Builder
	printUnchecked(Streams{Out: &out, listUnchecked: new(false)}, &checks)
	require.Equal(t, strings.Count(out.String(), "\n"), rowsOf(out.String()), out.String())
}

func TestSharedLineNamesAFewTestsThatDidNotRun(t *testing.T) {
	lines := []assess.Line{{Name: "x", Outcome: assess.Passed}, {Name: "y", Outcome: assess.Passed}}
	for _, name := range "abc" {
		lines = append(lines, assess.Line{Name: string(name), Outcome: assess.NotRun, Text: "why"})
	}
	require.Equal(t, "why (a, b)", shareLines(lines[:4], "case")[2].Text)
	require.Equal(t, "why", shareLines(lines, "case")[2].Text)
}
