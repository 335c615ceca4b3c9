package raft

import (
	"cmp"
	"slices"
)

// validateConfiguration checks the invariants of a [Configuration], as every node that decodes it will.
func validateConfiguration(c *Configuration) error {
	var buffer [128]byte
	_, err := DecodeConfiguration(c.Encode(buffer[:0]))
	return err
}

// find returns the member with an ID, or nil.
func find(list []Member, id NodeID) *Member {
	if k := slices.IndexFunc(list, func(m Member) bool { return m.ID == id }); k >= 0 {
		return &list[k]
	}
	return nil
}

// byID sorts a list that is not shared yet.
func byID(list []Member) {
	slices.SortFunc(list, func(a, b Member) int { return cmp.Compare(a.ID, b.ID) })
}

func swapped(m Member) bool { return m.Swap }
