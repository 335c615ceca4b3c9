package explain

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestLargestRise(t *testing.T) {
	for name, c := range map[string]struct {
		rises map[uint64]int
		want  uint64
	}{
		"before the last step":  {map[uint64]int{376: 168, 381: 1}, 376},
		"beside a steeper span": {map[uint64]int{10: 40, 20: 40, 30: 40, 900: 60}, 900},
	} {
		failures := func(event uint64) (sum int) {
			for at, rise := range c.rises {
				if at <= event {
					sum += rise
				}
			}
			return sum
		}
		require.Equal(t, c.want, largestRise([]uint64{0, 500, 1000}, failures), name)
	}

	asked := map[uint64]bool{}
	largestRise([]uint64{0, 1000}, func(event uint64) int {
		asked[event] = true
		return int(event)
	})
	require.Less(t, len(asked), maxSplits+15, "a steady slope")
}
