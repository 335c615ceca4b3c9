package full

import (
	"os"
	"os/exec"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"
)

const layoutExample = "RAFTSIM_LAYOUT_EXAMPLE"

// The test compares with the layout of package testing itself, by running its own failing subtests both ways.
func TestOutputWithoutVerbosityIsThatOfGoTest(t *testing.T) {
	if os.Getenv(layoutExample) != "" {
		failingSubtests(t)
		return
	}
	exe, err := os.Executable()
	require.NoError(t, err)
	durations := regexp.MustCompile(`\(\d+\.\d+s\)`)
	output := func(args ...string) string {
		cmd := exec.CommandContext(t.Context(), exe, append(args, "-test.run=^"+t.Name()+"$")...)
		cmd.Env = append(os.Environ(), layoutExample+"=1")
		out, err := cmd.Output()
		require.Error(t, err)
		return durations.ReplaceAllString(string(out), "(0s)")
	}
	got := (&testFlags{verbosity: "false"}).format(output(framedOutput), true)
	require.Contains(t, got, "wrong")
	require.Equal(t, output(), got+"FAIL\n")
}

func failingSubtests(t *testing.T) {
	t.Log("before\nin two lines")
	t.Run("passes", func(t *testing.T) { t.Parallel(); t.Log("hidden") })
	t.Run("skipped", func(t *testing.T) { t.Skip("hidden") })
	t.Run("a/b", func(t *testing.T) {
		t.Parallel()
		t.Run("inner", func(t *testing.T) {
			_, err := os.Stdout.WriteString("printed directly\n")
			t.Error("wrong", err)
		})
		t.Log("after the subtest")
	})
	t.Log("after")
}

func TestMessagesOfACrashedSubtestAreKept(t *testing.T) {
	const framed = "\x16=== RUN   TestA\n\x16=== RUN   TestA/b\n    a_test.go:1: hint\npanic: x\n" +
		"\x16--- FAIL: TestA (0s)\n"
	require.Equal(t, "panic: x\n--- FAIL: TestA (0s)\n    --- FAIL: TestA/b (unfinished)\n        a_test.go:1: hint\n",
		withoutVerbosity(framed))
}
