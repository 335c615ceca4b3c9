package full

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/util/tier"
)

func TestDocsHasServerKeys(t *testing.T) {
	require.Regexp(t, `\n  client\.reads +linearizable \(default\), leader`, raftsim(t, "docs", "reads").out)
	require.Contains(t, raftsim(t, "docs", "leader-only").out, "\n  client.reads ")
	require.Contains(t, raftsim(t, "docs", "healthcheck.interval").out, "Default: 30s")
	require.Contains(t, raftsim(t, "docs", "server").out, "\n  wire.fields ")
	require.Contains(t, raftsim(t, "docs", "client").out, "\n  client.http.write ")
}

func TestHelpNamesEveryWayIn(t *testing.T) {
	tier.Require(t, tier.CI)
	for _, args := range [][]string{{"--help"}, {"run"}} {
		out := raftsim(t, args...).out
		for _, way := range []string{"--compose", "--server", "--node", "raftsim exec", "scenarios/subject"} {
			require.Contains(t, out, way, args)
		}
	}
}
