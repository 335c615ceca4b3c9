package mapping

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire"
)

func TestOccasionalGapIsNoHabit(t *testing.T) {
	learnFrom := func(positions ...[2]int64) (h habits) {
		var appends []*wire.Message
		for _, p := range positions {
			entries := []wire.Entry{{Has: wire.HasIndex, Index: p[1], Digest: uint64(p[1])}}
			appends = append(appends, &wire.Message{Kind: wire.Append, Has: wire.HasIndex, Index: p[0], Entries: entries})
		}
		h.learnPositions(&sample{}, appends, 0)
		return h
	}
	require.Zero(t, learnFrom([2]int64{0, 1}, [2]int64{1, 2}, [2]int64{1, 3}))
	require.Equal(t, wire.HasIndex, learnFrom([2]int64{0, 2}, [2]int64{1, 3}).droppedFromEntries)
}
