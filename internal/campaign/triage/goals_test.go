package triage

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/script"
	"raftsim/scenarios"
)

// At a true rate of 1%, 1,000 runs have at most 4 misses 2.9% of the time, and at most 5 of them 6.6%. They have at
// least 15 misses 8.2% of the time, and at least 16 of them 4.8%.
func TestCloseCounts(t *testing.T) {
	for missed, want := range map[uint64]bool{0: false, 4: false, 5: true, 10: true, 15: true, 16: false, 1000: false} {
		g := scenarios.Goal{Goal: script.Goal{Seeds: 990_000}, Examined: 1000, Missed: missed}
		require.Equal(t, want, IsClose(&g), missed)
	}
}
