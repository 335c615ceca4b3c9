package subject

import (
	"time"

	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
)

// inbox is the simulator's queue of inputs for a node.
type inbox interface {
	DelayInputs(busyFor func(nodeenv.Message) time.Duration)
	NextInput() (m nodeenv.Message, tick, ok bool)
}

// batching puts Ready off while further inputs are waiting; see [Stepped].Batches. A batch takes no virtual time, and
// the time for which its inputs wait counts as a block, so the timer checks need no further tolerance.
type batching struct {
	// inbox is nil if this boot gets one input at a time.
	inbox inbox
	// open reports that the core has had inputs since the last call of Ready. term is the highest term of these, and
	// snapshot reports whether one was a snapshot.
	open, snapshot bool
	term           raftdef.Term
	// hidden reports that the last batch has changed a log that does not show yet; see [looking].
	hidden bool
}

const (
	// One boot in unbatchedBoots has no batches, because a batch can hide a wrong state.
	unbatchedBoots = 4
	// One input in batchCuts ends its batch although others are waiting.
	batchCuts = 8
	// One message in busyMessages finds the loop busy, for about as long as a write takes.
	busyMessages = 8
	maxBusy      = 2 * time.Millisecond
	// Snapshots are rare and slow to receive, so each one waits, and for longer.
	maxSnapshotBusy = 10 * time.Millisecond
)

func (n *node) startBatching() {
	in, simulated := n.env.(inbox)
	if n.style.batches && simulated && n.env.Draw("batching", unbatchedBoots) != 0 {
		n.batching.inbox = in
		in.DelayInputs(n.busyFor)
	}
}

// busyFor returns the time for which a message waits, so that other inputs queue up behind it.
func (n *node) busyFor(m nodeenv.Message) time.Duration {
	limit := min(maxBusy, n.tick/4)
	if rpc := MeaningOf(m); rpc != nil && rpc.Kind == raftdef.MsgInstallSnapshot {
		limit = min(maxSnapshotBusy, n.tick)
	} else if n.env.Draw("busy", busyMessages) != busyMessages-1 {
		return 0
	}
	return time.Duration(n.env.Draw("busy-time", uint64(limit)))
}

// endInput follows a message, a tick or a request. m is nil unless it was a message.
func (n *node) endInput(m *raftdef.Message, tick bool) {
	b := &n.batching
	if b.inbox == nil {
		n.act()
		return
	}
	if m != nil {
		b.term, b.snapshot = max(b.term, m.Term), b.snapshot || m.Kind == raftdef.MsgInstallSnapshot
	}
	if !n.mayElect(m, tick) && n.nextInputJoins() && n.env.Draw("batch", batchCuts) != 0 {
		b.open = true
		return
	}
	n.act()
}

// mayElect reports whether an input may start or win an election. It then ends its batch, because the checks must see
// every candidate's log and every leader.
func (n *node) mayElect(m *raftdef.Message, tick bool) bool {
	switch {
	case m == nil:
		return tick && n.now.Role != raftdef.Leader
	case m.Kind == 0:
		return n.now.Role == raftdef.Candidate || n.now.Role == raftdef.PreCandidate
	}
	return m.Kind == raftdef.MsgTimeoutNow || m.VoteReply.Granted || m.PreVoteReply.Granted
}

// nextInputJoins reports whether another input is waiting that may share the batch.
func (n *node) nextInputJoins() bool {
	b := &n.batching
	next, tick, waiting := b.inbox.NextInput()
	if !waiting {
		return false
	}
	var m *raftdef.Message
	if next != nil {
		e, ok := n.addressed(next)
		if !ok {
			return false
		}
		m = &e.to().meaning
	}
	switch alone := len(n.members.Voters) == 1; {
	case b.term > n.now.Term || b.snapshot:
		// The host and the checks still know the old role, term and log. Only these messages mean the same in both.
		return m != nil && m.Term >= b.term && !n.mayElect(m, false)
	case alone:
		// A sole voter's election and commits show only after their write, when the batch is no longer known.
		return !n.mayElect(m, tick) && (m == nil || m.Kind != 0 && m.Term <= n.now.Term)
	}
	return true
}

// resetBatch follows the calls of Ready.
func (n *node) resetBatch() {
	b := &n.batching
	*b = batching{inbox: b.inbox, hidden: (b.open || b.hidden) && n.look.installing > 0}
}

// InBatch implements [raftsim/internal/model/inspect.Batcher].
func (n *node) InBatch() (open, hidden bool) { return n.batching.open, n.batching.hidden }
