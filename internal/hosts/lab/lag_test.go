package lab

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/util/tier"
)

func TestStalledApplyChannel(t *testing.T) {
	tier.Require(t, tier.CI)
	raftsim := buildCommand(t)
	const command, send = "run rules/snapshots --seed 1 --first --details", "applyCh <- m"
	for name, c := range map[string]struct{ old, new, want string }{
		"late call of Snapshot": {"if index > r.log.Snapshot.Index {", "if index != r.log.Snapshot.Index {", "no-panic"},
		"overtaken sender": {
			send, "if m := m; m.SnapshotValid { go func() { applyCh <- m }(); time.Sleep(time.Millisecond); continue }; " + send,
			"state-machine-safety",
		},
	} {
		t.Run(name, func(t *testing.T) {
			require.Contains(t, raftsim(t, 1, layouts["6.5840"].write(t, c.old, c.new), command), c.want)
		})
	}
	output := raftsim(t, 0, layouts["6.5840"].write(t), "run rules/snapshots --seed 1 --json")
	require.Contains(t, output, "7 of 7 situations", "the stall is one more than a server has")
	require.Contains(t, output, "1 of 1 rule held")
}
