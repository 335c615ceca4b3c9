package timers

import (
	"time"

	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// transfer is a leadership transfer. The leader refuses writes until it succeeds, or until about one election timeout
// has passed (Raft dissertation §3.10).
type transfer struct {
	// began is the latest request that the leader has accepted. It is zero once the leader accepts writes again.
	began Stamp
	// longest is the longest election timeout at that time. The leader may keep its deadline if the timeouts change.
	longest time.Duration
	// mayAbort is set if the transfer can end before its timeout, and ended once its leadership or configuration has.
	mayAbort, ended bool
	// write is the event of the latest write request, and last the end of the log before it.
	write sim.EventID
	last  raftdef.Index
	// requested is the event of the latest request for a transfer. Its messages belong to the new transfer.
	requested sim.EventID
}

func (n *Node) beginTransfer(to raftdef.NodeID) {
	if n.role != raftdef.Leader || n.m.evidence == Wire {
		return
	}
	// Another Raft may join a request to the transfer in progress, and may use one timer for transfers and quorum checks.
	n.transfer = transfer{began: n.stamp(BeganTransfer, to), longest: n.limits.longest}
	if !n.exact() {
		n.transfer.mayAbort = to == n.id || n.tenure.Cause != Elected && n.ran(n.tenure.At) <= n.limits.longest
		n.beginTenure(n.transfer.began)
	}
}

func (n *Node) endTransfer() {
	if t := &n.transfer; t.began.Cause != 0 && !t.ended {
		n.recordSpan(Transfer, t.began, n.settings.ElectionMin, n.settings.ElectionMax, Stopped)
		t.mayAbort, t.ended = true, true
		if n.ran(t.began.At) >= n.settings.ElectionMax {
			n.m.expired.Transfer++
		}
	}
}

// Requested is called before a node handles a client's request.
func (n *Node) Requested(write bool, last raftdef.Index) {
	n.busy = true
	if t := &n.transfer; write && t.began.Cause != 0 {
		t.write, t.last, n.due = n.m.world.Event(), last, 0
	}
}

// Refused is called when a node refuses a client's request.
func (n *Node) Refused() {
	if n.transfer.began.Cause == 0 || n.transfer.write != n.m.world.Event() {
		return
	}
	n.transfer.write = 0
	if s := n.m.cluster.Status(n.id); s.Applied == s.LastIndex && n.voter { // so no backlog is the reason
		n.checkTransfer(refusesWrites)
	}
}

const refusesWrites = "refuses writes"

// checkTransfer is called when a leader acts as it does only during a transfer.
func (n *Node) checkTransfer(acts string) {
	began := n.transfer.began
	ran := n.ran(began.At)
	if began.Cause != 0 && n.role == raftdef.Leader && n.transfer.requested != n.m.world.Event() &&
		ran > max(n.transfer.longest, n.limits.longest)+n.limits.silence {
		f := n.facts(began, ran, n.settings.ElectionMax)
		f.OtherText = acts
		n.recordSpan(Transfer, began, n.settings.ElectionMin, n.settings.ElectionMax, Overdue)
		switch {
		case !n.transfer.ended || n.exact():
			n.breach(TransferNotAborted, f)
		case acts == refusesWrites: // another Raft may have begun a transfer by itself
			n.breach(TransferLingers, f)
		}
		n.transfer = transfer{}
	}
}

// checkAcceptedWrite ends the transfer if the current event has brought a write that the leader has not refused.
func (n *Node) checkAcceptedWrite() {
	t := &n.transfer
	if t.began.Cause == 0 || t.write != n.m.world.Event() {
		return
	}
	appended := n.m.cluster.Status(n.id).LastIndex > t.last
	if elapsed, certain := n.Elapsed(t.began.At); appended && certain && !t.mayAbort && elapsed < n.limits.shortest {
		n.breach(TransferAbortedEarly, n.facts(t.began, elapsed, n.settings.ElectionMin))
	}
	n.endTransfer()
	*t = transfer{}
}
