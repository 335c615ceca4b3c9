package timeline

import (
	"slices"

	"raftsim/internal/model/script"
	"raftsim/internal/util/glob"
	"raftsim/raft"
)

// stallsFiles reports whether an entry stalls the syncs of a server's files.
func stallsFiles(e script.Entry) bool {
	disk, ok := e.Action.(script.SetDisk)
	return ok && disk.Stall != ""
}

// stalls reports whether a sync of a node's file has to wait now, and counts that for the entries that stall it.
func (t *timeline) stalls(id raft.NodeID, path string) (stalled bool) {
	for _, i := range t.changes {
		e := &t.entries[i]
		if stallsFiles(*e.Entry) && slices.Contains(e.nodes, id) && glob.Match(e.Action.(script.SetDisk).Stall, path) {
			e.stalled, stalled = true, true
		}
	}
	return stalled
}

// endStall lets the syncs proceed that only an entry which has ended was stalling.
func (t *timeline) endStall(e *entry) {
	for _, id := range e.nodes {
		if server := t.p.server(id); server != nil && stallsFiles(*e.Entry) {
			server.ResumeSyncs()
		}
	}
}
