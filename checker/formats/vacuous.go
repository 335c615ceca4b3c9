package formats

import (
	"cmp"

	"raftsim/raft/kv"
)

// Vacuous returns the reason why a history without a violation is no evidence of linearizability, or "".
//
// An answered cas counts as a read, and so do a lock operation and a watch. A write of unknown outcome has succeeded if
// a read shows a change. A history that attempts no write still tests that the keys keep their initial value.
func (h *History) Vacuous() string {
	initial := ""
	if h.Initial != nil {
		initial = h.encode(*h.Initial)
	}
	read := h.Watches > 0
	attempted := h.failedWrite
	wrote := false
	// The real-time view of an etcd report has artificial reads and writes of the store's revision.
	for op := range cmp.Or(h.byRevision, h.History).All() {
		attempted = attempted || op.Op != kv.Get
		switch {
		case op.Unknown:
		case op.Op == kv.Get:
			read = true
			wrote = wrote || op.Result.Value != initial
		case op.Op == kv.CAS:
			read = true
			wrote = wrote || op.Result.Swapped
		default:
			wrote = true
		}
	}
	switch {
	case !read && !wrote:
		return "no operation succeeded"
	case !read:
		return "no read succeeded"
	case attempted && !wrote:
		return "no write succeeded"
	}
	return ""
}
