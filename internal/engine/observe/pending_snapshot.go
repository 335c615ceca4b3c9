package observe

import "raftsim/raft/raftdef"

// A stepped core shows its old log until a leader's snapshot is durable. Its messages from that time rightly describe
// the new log, and leave after that write. The checker knows only the log that it was shown.

// snapshotWriter is the view of such a node.
type snapshotWriter interface {
	// PendingLog returns the last entry of the node's own log, and reports whether the node still shows another log.
	PendingLog() (last raftdef.Index, term raftdef.Term, pending bool)
	// LogBase returns the index up to which a snapshot has replaced the node's own log.
	LogBase() raftdef.Index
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

// forShownLog restates a message that is true of the node's own log for the shown log. Others stay as they are.
func (n *Node) forShownLog(m *raftdef.Message) *raftdef.Message {
	switch m.Kind {
	case raftdef.MsgRequestVote:
		c := &n.pendingCampaign
		if m.Term == c.term && c.own == (logEnd{m.RequestVote.LastIndex, m.RequestVote.LastTerm}) {
			m = new(*m)
			m.RequestVote.LastIndex, m.RequestVote.LastTerm = c.shown.index, c.shown.term
		}
	case raftdef.MsgAppendReply: // a node may acknowledge any committed entry
		v, ok := n.View.(snapshotWriter)
		if match := m.AppendReply.Match; ok && match > n.Seen.Commit && match < v.LogBase() {
			m = new(*m)
			m.AppendReply.Match = n.Seen.Commit
		}
	}
	return m
}
