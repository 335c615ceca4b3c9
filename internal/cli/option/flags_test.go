package option

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"

	"raftsim/internal/model/script"
)

func TestOptionalAcceptsOneValue(t *testing.T) {
	o := Optional[int]{Read: ReadCount(5)}
	require.EqualError(t, o.Set("6"), "want a whole number from 1 to 5")
	require.False(t, o.Given)
	require.NoError(t, o.Set("3"))
	require.NoError(t, o.Set("3"), "completion parses flags twice")
	require.EqualError(t, o.Set("4"), "given twice")
	require.Equal(t, 3, o.Value)
}

func TestReadTimeExplainsMistakes(t *testing.T) {
	for text, want := range map[string]string{
		"3.2": "missing unit; write 3.2s", "soon": "want a time such as 3.2s or 150ms", "-1s": "must not be negative",
	} {
		_, err := ReadTime(text)
		require.EqualError(t, err, want)
	}
}

func TestSeedExcludesSeeds(t *testing.T) {
	var cmd cobra.Command
	var f SeedFlags
	f.Add(&cmd)
	require.False(t, f.Given())
	require.NoError(t, cmd.ParseFlags([]string{"--seed", "7"}))
	seeds, err := f.Pick(nil)
	require.NoError(t, err)
	require.Equal(t, script.Seeds{{First: 7, Last: 7}}, seeds)
	require.NoError(t, cmd.ParseFlags([]string{"--seeds", "1..3"}))
	_, err = f.Pick(nil)
	require.EqualError(t, err, "--seed cannot be combined with --seeds")
}

func TestGivenFilesAreListedByAccess(t *testing.T) {
	var cmd cobra.Command
	var known, out, junit Optional[string]
	AddInputFile(&cmd, &known, "known", "")
	AddFileP(&cmd, &out, "out", "o", "")
	AddFile(&cmd, &junit, "junit", "")
	require.NoError(t, cmd.ParseFlags([]string{"--known", "a", "-o", "b"}))
	require.Equal(t, []PathFlag{{"known", "a"}}, InputFlags(&cmd))
	require.Equal(t, []PathFlag{{"out", "b"}}, OutputFlags(&cmd))
}

func TestSeedsRefusesOnlyANumberThatMayBeACount(t *testing.T) {
	for _, text := range []string{"0", "1", "7..7", "3,9", "1..1000"} {
		_, err := ReadSeeds(text)
		require.NoError(t, err, text)
	}
	for _, text := range []string{"2", " 2", "1000"} {
		_, err := ReadSeeds(text)
		require.ErrorContains(t, err, "or --seed "+strings.TrimSpace(text)+" ")
	}
}
