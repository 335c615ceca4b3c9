package arena_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/util/arena"
)

// An arena hands out empty memory that nobody else has, and the same again once it was taken back.
func TestArena(t *testing.T) {
	var a arena.Arena[int]
	var before *int
	for round := range 5 {
		var all [][]int
		for n := 1; n <= 20; n++ {
			s := a.Make(n)
			require.Empty(t, s)
			require.Equal(t, n, cap(s))
			require.Equal(t, make([]int, n), s[:n], "what was there before is gone")
			for range n {
				s = append(s, n)
			}
			all = append(all, s)
		}
		for i, s := range all {
			for _, v := range s {
				require.Equal(t, i+1, v)
			}
		}
		if first := &all[0][0]; round > 1 {
			require.Same(t, before, first)
		} else {
			before = first
		}
		a.Reset()
	}
}

// What does not fit into a block is made nevertheless.
func TestMoreThanABlockHolds(t *testing.T) {
	var a arena.Arena[byte]
	for range 3 {
		require.Equal(t, 5<<20, cap(a.Make(5<<20)))
		require.Equal(t, 10, cap(a.Make(10)))
		a.Reset()
	}
}
