package phrase

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestCount(t *testing.T) {
	require.Equal(t, "0 runs", Count(0, "run"))
	require.Equal(t, "1 run", Count(uint64(1), "run"))
}

func TestLists(t *testing.T) {
	items := []string{"a", "b", "c"}
	for n, want := range []string{"", "a", "a and b", "a, b and c"} {
		require.Equal(t, want, And(items[:n]))
	}
	require.Equal(t, "a, b, c", First(items, 3))
	require.Equal(t, "a, b and 1 more", First(items, 2))
}
