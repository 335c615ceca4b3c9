package observe

import (
	"time"

	"raftsim/internal/failure"
	"raftsim/raft"
)

// This file checks the election timer of the built-in Raft, whose deadline is visible. A follower that restarts its
// timer too often breaks no invariant. It only delays elections, which other checks report without the cause.

// runningTimer is a follower's election deadline as it was before a message that is not from its leader.
type runningTimer struct {
	// event delivers the message. It is 0 if no message is being handled.
	event    uint64
	deadline time.Duration
	from     raft.NodeID
	kind     raft.MessageKind
	term     raft.Term
}

// electionDeadline returns when a node's election timer fires, on the node's own clock, or [raft.Never].
func (p *promises) electionDeadline(n *Node) time.Duration {
	process, ok := p.w.world.Process(n.ID).(interface{ Core() *raft.Core })
	if !ok {
		return raft.Never
	}
	deadline, _ := process.Core().Deadlines()
	return deadline
}

// noteTimer is called before a follower handles a message.
func (p *promises) noteTimer(n *Node, m *raft.Message) {
	if fromLeader(m.Kind) && m.Term >= n.Seen.Term {
		return
	}
	n.timer = runningTimer{uint64(p.w.world.Event()), p.electionDeadline(n), m.From, m.Kind, m.Term}
}

func fromLeader(kind raft.MessageKind) bool {
	return kind == raft.MsgAppendEntries || kind == raft.MsgInstallSnapshot
}

// checkTimer checks that the noted message has not postponed a follower's election, unless the follower has granted its
// vote (Raft paper Figure 2, rules for followers).
func (p *promises) checkTimer(n *Node) {
	before, s := n.timer, &n.Seen
	n.timer = runningTimer{}
	if before.event != uint64(p.w.world.Event()) || s.Role != raft.Follower {
		return
	}
	deadline := p.electionDeadline(n)
	if deadline <= before.deadline || deadline == raft.Never {
		return
	}
	f := failure.Fields{Node: n.ID, Peer: before.from, Term: before.term}
	switch {
	case before.kind != raft.MsgRequestVote:
		f.Name = before.kind.String()
		p.w.Fail(timerRestartedByMessage, f)
	case s.Vote != before.from || s.Term != before.term:
		p.w.Fail(timerRestartedByRefusal, f)
	}
}
