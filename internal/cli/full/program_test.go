package full

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
)

func TestHelpUsesOneProgramName(t *testing.T) {
	t.Setenv("RAFTSIM_TYPED", "./raftsim")
	for _, cmd := range extension().Commands(console.Streams{}) {
		help, err := process(t, cmd.Name(), "--help").Output()
		require.NoError(t, err)
		require.Contains(t, string(help), "./raftsim "+cmd.Name())
		require.NotRegexp(t, `(?m)^ +raftsim `, string(help))
	}
}
