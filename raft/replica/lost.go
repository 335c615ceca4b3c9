package replica

import (
	"fmt"

	"raftsim/raft"
)

// LostError reports that a node has lost acknowledged data. Other nodes rely on those acknowledgements, so it must not
// continue as the same member.
type LostError struct {
	Node raft.NodeID
	// Reason describes the missing data and the evidence.
	Reason string
}

// Error describes the loss and how to recover.
func (e *LostError) Error() string {
	return fmt.Sprintf("%v has lost acknowledged entries: wipe it and add it again (%s)", e.Node, e.Reason)
}

// forgotten ends the node, for good, when its leader knows that it had acknowledged more than it holds.
func (r *Replica) forgotten(m *raft.Message) {
	r.Disown(fmt.Sprintf("%v, which leads, knows that it had acknowledged entry %d, and its log ends at entry %d",
		m.From, m.Append.Acknowledged, r.core.Status().LastIndex))
}

// Disown halts the node with a [LostError] of that reason, and marks its log so that later boots fail too.
func (r *Replica) Disown(reason string) {
	r.wal.Disown()
	r.halt(&LostError{Node: r.id, Reason: reason})
}
