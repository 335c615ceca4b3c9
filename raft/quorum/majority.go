// Package quorum computes majority sizes and the index that a majority has reached.
package quorum

import "cmp"

// Index is a log position, like raft.Index.
type Index uint64

// Majority returns the quorum size for n voters, n/2 + 1 (Raft paper §5.2).
func Majority(n int) int { return n/2 + 1 }

// Reached returns the highest value that a majority has reached, given one value per voter, or none if there are no
// voters. It reorders values.
func Reached[T cmp.Ordered](values []T, none T) T {
	// Insertion sort, falling: clusters are small and nearly always nearly sorted.
	for i := 1; i < len(values); i++ {
		v, k := values[i], i
		for ; k > 0 && values[k-1] < v; k-- {
			values[k] = values[k-1]
		}
		values[k] = v
	}
	if len(values) == 0 {
		return none
	}
	return values[Majority(len(values))-1]
}

// Committed returns the highest index that a majority has reached, given each voter's match index (Raft paper §5.3), or
// 0 if there are no voters. It reorders match.
func Committed(match []Index) Index { return Reached(match, 0) }
