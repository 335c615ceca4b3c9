package workload

import (
	"raftsim/internal/model/capability"
	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// loneKey is used by no other client, because overwriting a key could hide a lost write.
const loneKey = "idle"

// loneWriter is the client of [WriteOnce]. It ignores answers and never retries, so it cannot disturb a later test.
type loneWriter struct {
	w    *KeyValue
	host sim.ClientID
	node raftdef.NodeID
	// openings counts the sessions requested.
	openings uint64
}

// WriteOnce sends a node one request that needs a log entry, outside the history and the measurements. It reports
// whether the workload has a client for that.
func WriteOnce(load Workload, node raftdef.NodeID) bool {
	w, ok := load.(*KeyValue)
	if !ok {
		return false
	}
	l := &w.lone
	if l.host == 0 && w.Capabilities.Has(capability.Writes) {
		l.w, l.host = w, w.World.AddHost(l)
	}
	if l.host == 0 {
		return false
	}
	l.node = node
	w.World.WakeAt(l.host, w.World.Now())
	return true
}

// Wake implements [sim.Host].
func (l *loneWriter) Wake() {
	request := kv.Request{Op: kv.Put, Session: l.w.NewSession(), Seq: 1, Key: loneKey, Value: probeValue}
	if request.Session == 0 { // sessions are opened through the log, which serves as well
		l.openings++
		request = kv.Request{Op: kv.Open, Seq: l.openings}
	}
	l.w.World.Request(l.host, l.node, &request)
}

// Answered implements [sim.Host].
func (*loneWriter) Answered(raftdef.NodeID, *sim.Response) {}
