package commands

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
)

func TestJUnitFailsTheSameLinesAsTheReport(t *testing.T) {
	inFolder(t, nil)
	got := mysim(t, unrestartableSubject(), "run", "--details", "--seed", "1", "--junit", "r.xml")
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
