package server

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/capability"
)

func TestWaiversOfTimerChecksAreNotCalledIneffective(t *testing.T) {
	caps := capability.Set{Waived: []string{capability.PromiseTimers, capability.PromiseCheckQuorum}}
	require.Equal(t, []string{"waived: promises/timers", "waived: promises/check-quorum"}, waiverNotes(caps))
}
