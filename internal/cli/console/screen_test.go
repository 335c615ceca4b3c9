package console

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/util/cmdline"
)

func TestProseIsWrappedAndCommandsAreNot(t *testing.T) {
	var out strings.Builder
	s, long := Streams{Out: &out, Brevity: MergePasses}, strings.Repeat("word ", 30)+"end"
	s.Printf("  %s\n", long)
	require.Equal(t, "  "+long[:114]+"\n    "+long[115:]+"\n", out.String())

	out.Reset()
	s.Printf("%s\n", cmdline.Command{Verb: "replay", Scenario: long})
	require.Equal(t, 1, strings.Count(out.String(), "\n"))
	require.Equal(t, 2, RowsOf(out.String()))
	require.Equal(t, 1, RowsOf(Red+strings.Repeat("é", ScreenColumns)+plain+"\n"))
}
