package commands

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
	"raftsim/raft"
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
	require.Equal(t, console.ExitViolation, got.code)
	require.LessOrEqual(t, console.RowsOf(got.out), console.ScreenLines, got.out)
	require.Regexp(t, `\n\d+ other failures: `, got.out)
	require.Contains(t, got.out, "check a fix:")
	require.Contains(t, got.out, "--details")
	next := regexp.MustCompile(`see what happened: +go run \S+ (.*) --open`).FindStringSubmatch(got.out)[1]
	bug := regexp.MustCompile(`bug[a-z] with`)
	require.Equal(t, bug.FindString(got.out), bug.FindString(mysim(t, under, strings.Fields(next)...).out),
		"the next steps are about the failure that is shown")

	whole := mysim(t, under, "run", "--details").out
	require.Greater(t, console.RowsOf(whole), console.ScreenLines)
	require.NotContains(t, whole, "other failures")
}

func TestPassFitsHalfAScreen(t *testing.T) {
	inFolder(t, nil)
	got := mysim(t, correctSubject(), "run", "--effort", "quick", "--skip-faults", "crash,pause")
	require.LessOrEqual(t, console.RowsOf(got.out), console.PassLines+1, got.out)
	require.Contains(t, got.out, "\nnot shown, because no run had them: ")
}
