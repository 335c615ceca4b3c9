package observe

import "raftsim/raft/raftdef"

// A stepped core shows its old log until a leader's snapshot is durable. If it campaigns meanwhile, its vote requests
// rightly describe the new log, and leave after that write. The checker knows only the log that it was shown.

// snapshotWriter is the view of such a node.
type snapshotWriter interface {
	// PendingLog returns the last entry of the node's own log, and reports whether the node still shows another log.
	PendingLog() (last raftdef.Index, term raftdef.Term, pending bool)
}

type logEnd struct {
	index raftdef.Index
	term  raftdef.Term
}

// pendingCampaign has both logs of a node's latest campaign that began during the write of a snapshot.
type pendingCampaign struct {
	term       raftdef.Term
	own, shown logEnd
}

// notePendingCampaign is called when a node has become a candidate.
func (n *Node) notePendingCampaign() {
	n.pendingCampaign = pendingCampaign{}
	if v, ok := n.View.(snapshotWriter); ok {
		if last, term, pending := v.PendingLog(); pending {
			shown := logEnd{n.Seen.LastIndex, n.Seen.LastTerm}
			n.pendingCampaign = pendingCampaign{n.Seen.Term, logEnd{last, term}, shown}
		}
	}
}

// forShownLog restates a truthful vote request of that campaign for the shown log. Other requests stay as they are.
func (c *pendingCampaign) forShownLog(m *raftdef.Message) *raftdef.Message {
	if m.Term != c.term || c.own != (logEnd{m.RequestVote.LastIndex, m.RequestVote.LastTerm}) {
		return m
	}
	restated := *m
	restated.RequestVote.LastIndex, restated.RequestVote.LastTerm = c.shown.index, c.shown.term
	return &restated
}
