package faultmodel_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/generate/faultmodel"
	"raftsim/internal/model/script"
)

func TestExcessDrift(t *testing.T) {
	leases := &script.Cluster{Reads: script.ReadsLease, ClockDrift: 10_000}
	for drift, want := range map[int64]bool{10_000: false, -10_000: false, 10_001: true, -10_001: true} {
		require.Equal(t, want, faultmodel.ExcessDrift(leases, script.SetClock{Drift: &drift}) != "", drift)
		require.Empty(t, faultmodel.ExcessDrift(&script.Cluster{}, script.SetClock{Drift: &drift}))
	}
}
