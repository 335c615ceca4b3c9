package direct

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/statemachine"
)

// On a busy machine, the clock may tick between several snapshots in a row, and then not for many.
func TestTickBetweenSnapshotsIsNoDifference(t *testing.T) {
	for ticks := range 6 {
		for _, other := range []string{"state", "wrong"} {
			calls := 0
			machine := func(state string) *statemachine.Machine {
				return &statemachine.Machine{Snapshot: func() ([]byte, error) {
					calls++
					return fmt.Appendf(nil, "[%d,%q]", min(calls, 1+ticks), state), nil
				}}
			}
			text := New(new(statemachine.Spec)).Compare(machine("state"), machine(other))
			require.Equal(t, other == "state", text == "", "%d ticks: %s", ticks, text)
		}
	}
}
