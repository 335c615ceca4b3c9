package observe

import (
	"fmt"

	"raftsim/raft/raftdef"
)

// NodeReport is a [NodeView] for JSON. It omits the state that the subject does not show.
type NodeReport struct {
	Node   raftdef.NodeID `json:"node"`
	Up     bool           `json:"up"`
	Paused bool           `json:"paused"`
	Boots  uint32         `json:"boots"`

	Role string        `json:"role,omitempty"`
	Term *raftdef.Term `json:"term,omitempty"`
	// Vote and Leader are 0 for no node.
	Vote      *raftdef.NodeID `json:"vote,omitempty"`
	Leader    *raftdef.NodeID `json:"leader,omitempty"`
	LastIndex *raftdef.Index  `json:"last_index,omitempty"`
	LastTerm  *raftdef.Term   `json:"last_term,omitempty"`
	Commit    *raftdef.Index  `json:"commit,omitempty"`
	// FromWire reports that the state is inferred from the node's messages.
	FromWire bool `json:"from_wire,omitempty"`

	Applied       *raftdef.Index `json:"applied,omitempty"`
	DurableIndex  *raftdef.Index `json:"durable_index,omitempty"`
	SnapshotIndex *raftdef.Index `json:"snapshot_index,omitempty"`
	Members       string         `json:"members,omitempty"`
	Digest        string         `json:"digest,omitempty"`
	// Text is the view as a terminal shows it.
	Text string `json:"text"`
}

// ReportOf converts a view.
func ReportOf(v NodeView) NodeReport {
	r := NodeReport{Node: v.ID, Up: v.Up, Paused: v.Paused, Boots: v.Boots, Text: v.String()}
	if v.Boots == 0 || v.stateHidden {
		return r
	}
	r.Role, r.Term, r.FromWire = v.Role.String(), &v.Term, v.fromWire
	if v.logHidden && !v.fromWire {
		return r
	}
	r.Vote, r.Leader, r.LastIndex, r.LastTerm, r.Commit = &v.Vote, &v.Leader, &v.LastIndex, &v.LastTerm, &v.Commit
	if v.fromWire {
		return r
	}
	r.Applied, r.DurableIndex, r.SnapshotIndex, r.Members = &v.Applied, &v.DurableIndex, &v.Base, v.Members
	if v.Up && v.Digest != 0 {
		r.Digest = fmt.Sprintf("%016x", v.Digest)
	}
	return r
}
