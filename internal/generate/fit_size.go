package generate

import (
	"slices"

	"raftsim/internal/model/script"
)

// resize gives the cluster a fixed size, and removes the entries that need other nodes. Membership changes are kept
// only if the scenario was generated for that size and adds no node.
func (f *fitter) resize(size int) {
	keepsMembers := f.s.Cluster.Nodes == size && names(f.s) == size
	f.s.Cluster.Nodes = size
	f.s.Timeline = slices.DeleteFunc(f.s.Timeline, func(e script.Entry) bool {
		switch e.Action.(type) {
		case script.Join, script.Remove, script.Wipe:
			return !keepsMembers
		}
		return false
	})
	if size < minServers { // selectors such as minority, and lists of several roles, may have no nodes to select
		f.keepValidEntries()
	}
}

// keepValidEntries removes the entries with which the scenario would not be valid.
func (f *fitter) keepValidEntries() {
	entries := f.s.Timeline
	f.s.Timeline = nil
	for _, e := range entries {
		f.s.Timeline = append(f.s.Timeline, e)
		if _, err := script.Read("", script.Format(f.s)); err != nil {
			f.s.Timeline = f.s.Timeline[:len(f.s.Timeline)-1]
		}
	}
}
