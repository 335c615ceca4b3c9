package recording

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire"
)

func TestPositionIsPrintedAsSent(t *testing.T) {
	describe := func(shift, prev, term int64) string {
		m := &wire.Message{
			Kind: wire.Append, Has: wire.HasIndex | wire.HasLogTerm, Index: prev, LogTerm: term, Entries: []wire.Entry{{}},
		}
		(&wire.Dialect{Shift: wire.Shifts{Prev: shift}}).Normalize(m)
		return irregularAppend(m)
	}
	require.Equal(t, "an append with previous index -1", describe(0, -1, 0))
	require.Equal(t, "an append with previous index 4 and previous term -1", describe(1, 4, -1))
	require.Empty(t, describe(1, -1, -1), "a log that counts from 0 starts there")
	require.Empty(t, describe(0, 4, 2))
}
