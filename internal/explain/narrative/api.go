package narrative

import (
	"slices"

	"raftsim/internal/explain/recording"
	"raftsim/raft"
)

// apiViolation shows the event in which a client saw a broken guarantee of a server's API, and the latest snapshot that
// each node involved had received. The failure's own text has the requests. It returns the place of that event.
func (f *finder) apiViolation(v *Violation) int {
	at := len(f.Events) - 1
	if len(v.Fields.Events) > 0 && f.Place(v.Fields.Events[0]) >= 0 {
		at = f.Place(v.Fields.Events[0])
	}
	f.add(at, itself)
	f.note(at, "the violation shows; --log lists the requests, responses and watch events")
	for _, id := range []raft.NodeID{v.Fields.Node, v.Fields.Peer} {
		for i, e := range slices.Backward(f.Events[:at]) {
			if e.Kind == recording.Snapshot && e.Node == id {
				f.add(i, cause)
				break
			}
		}
	}
	return at
}
