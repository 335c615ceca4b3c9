package wire

import "raftsim/raft/raftdef"

// RemarkKind is the source of a [Remark].
type RemarkKind uint8

const (
	// Logged is a line of the node's output.
	Logged RemarkKind = iota + 1
	// WriteAnswered is the node's response to a client's write. The text is its body if the write failed, or else "".
	WriteAnswered
	// TransferRequested is a request to the node to transfer its leadership. It has no text.
	TransferRequested
)

// Remark is an event at a node beside Raft's messages. It helps to attribute a failure, and no check depends on it.
type Remark struct {
	Kind RemarkKind
	Node raftdef.NodeID
	Text string
}

// RemarkObserver is an [Observer] that also receives remarks.
type RemarkObserver interface {
	Remarked(Remark)
}

// Notify passes a remark to the observer of a tap, which may be nil.
func (r Remark) Notify(t *Tap) {
	if t == nil {
		return
	}
	if o, ok := t.observer.(RemarkObserver); ok {
		o.Remarked(r)
	}
}
