package timeline

import (
	"raftsim/internal/fault"
	"raftsim/internal/model/script"
	"raftsim/internal/util/glob"
	"raftsim/raft/raftdef"
)

// stallsFiles reports whether an entry stalls the syncs of a server's files.
func stallsFiles(e script.Entry) bool {
	disk, ok := e.Action.(script.SetDisk)
	return ok && disk.Stall != ""
}

// stalls reports whether a sync of a node's file has to wait now, and counts that for the entries that stall it.
func (t *timeline) stalls(id raftdef.NodeID, path string) (stalled bool) {
	for e, a := range settingsOf[script.SetDisk](t, id) {
		if a.Stall != "" && glob.Match(a.Stall, path) {
			e.fault.Act(fault.SyncWaits)
			stalled = true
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
