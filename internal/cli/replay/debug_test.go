package replay

import (
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestDebugErrors(t *testing.T) {
	trace, err := replayed(t, nil, "--trace")
	require.NoError(t, err)
	wake := regexp.MustCompile(`(?m)^#(\d+) .*wakes`).FindStringSubmatch(trace)
	require.NotNil(t, wake)
	t.Setenv("PATH", "")
	for flags, want := range map[string]string{
		"":                   "no failing event",
		"--event 99999999":   "the run ends after event",
		"--event " + wake[1]: "no node runs in event " + wake[1],
		"--event 1":          "dlv is not in PATH",
		"--at 1s":            "use --event",
		"--step":             "cannot be combined",
	} {
		_, err := replayed(t, nil, "--debug "+flags)
		require.ErrorContains(t, err, want, flags)
	}
}
