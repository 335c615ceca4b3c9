package quorums

import (
	"math/bits"
	"testing"

	"github.com/stretchr/testify/require"
)

// intersect tries every set of a of the first n nodes against every set of b of the first m.
func intersect(a, n, b, m int) bool {
	for x := range uint(1) << n {
		for y := range uint(1) << m {
			if bits.OnesCount(x) == a && bits.OnesCount(y) == b && x&y == 0 {
				return false
			}
		}
	}
	return true
}

func TestTableAgreesWithEnumeration(t *testing.T) {
	for n := 2; n <= 6; n++ {
		for pair := range (n + 1) * (n + 1) {
			elect, commit := pair/(n+1), pair%(n+1)
			table, err := New(func(voters int) (int, int) {
				if voters == n {
					return elect, commit
				}
				return majority(voters), majority(voters)
			})
			require.Equal(t, intersect(elect, n, elect, n) && intersect(elect, n, commit, n), err == nil, err)
			if err != nil {
				continue
			}
			require.Equal(t, table != nil, table.Departs(n))
			require.True(t, intersect(elect, n, table.Confirm(n), n))
			for _, m := range []int{n - 1, n + 1} {
				require.Equal(t, intersect(min(elect, commit), n, majority(m), m), table.Overlap(n, m))
			}
		}
	}
}
