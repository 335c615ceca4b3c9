package commands

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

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
