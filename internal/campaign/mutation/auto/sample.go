package auto

import (
	"cmp"
	"hash/fnv"
	"path"
	"slices"
)

// Sample returns the numbers of up to n pseudo-randomly chosen changes per package. The choice is stable: larger
// samples contain smaller ones, and source edits affect it only locally.
func (w *Woven) Sample(n int) map[int]bool {
	type ticket struct {
		draw   uint64
		number int
	}
	packages := map[string][]ticket{}
	for i := range w.Changes {
		c := &w.Changes[i]
		h := fnv.New64a()
		h.Write([]byte(c.Name())) // never fails
		dir := path.Dir(c.File)
		packages[dir] = append(packages[dir], ticket{mix(h.Sum64()), c.Number})
	}
	sample := map[int]bool{}
	for _, tickets := range packages {
		slices.SortFunc(tickets, func(a, b ticket) int { return cmp.Or(cmp.Compare(a.draw, b.draw), a.number-b.number) })
		for _, t := range tickets[:min(n, len(tickets))] {
			sample[t.number] = true
		}
	}
	return sample
}

// mix spreads a hash, of which names that are alike share the upper bits.
func mix(h uint64) uint64 {
	h ^= h >> 33
	h *= 0xFF51AFD7ED558CCD
	h ^= h >> 33
	h *= 0xC4CEB9FE1A85EC53
	return h ^ h>>33
}
