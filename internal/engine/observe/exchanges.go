package observe

import (
	"fmt"

	"raftsim/internal/engine/activity"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// recentTimeouts is the time after which an exchange has ended, in election timeouts. It allows for a backoff.
const recentTimeouts = 20

// Repeating returns the exchange that keeps a running follower from catching up, or nil.
func Repeating(w *Watch, id raftdef.NodeID) *activity.Exchange {
	e := w.activities.Exchange(id)
	if !w.nodes[id].Up || !e.RepeatsAfter(w.world.Now()-recentTimeouts*w.Scenario.Cluster.ElectionTimeout.Max) {
		return nil
	}
	// A follower that lacks nothing may still reject heartbeats or late appends. If the positions are hidden, only its
	// acknowledgements show that it has caught up.
	if has, due := (activityView{w}).Replicated(e.Leader, id); has == due && (due > 0 || !e.Unbroken()) {
		return nil
	}
	return e
}

// exchanges returns the value of [Finding].Exchanges.
func (w *Watch) exchanges() (lines map[raftdef.NodeID]string) {
	for _, n := range w.all {
		e := Repeating(w, n.ID)
		if e == nil {
			continue
		}
		if lines == nil {
			lines = map[raftdef.NodeID]string{}
		}
		lines[n.ID] = e.Describe(w.whyRejected(n, e))
	}
	return lines
}

// whyRejected returns a clause that compares the last rejected append with the follower's state, or "". It states only
// what the node has reported or sent.
func (w *Watch) whyRejected(n *Node, e *activity.Exchange) string {
	r := e.Last
	onWire, _ := w.Wire(n.ID)
	switch {
	case r.OwnTerm > r.Term:
		return fmt.Sprintf(": it is in term %d, and the leader in term %d", r.OwnTerm, r.Term)
	case !r.Placed || !e.Unbroken(): // it has accepted entries since
	case n.Shows() == subject.ShowsAll:
		return compareEntry(n, &w.nodes[e.Leader], r.Prev)
	case r.Prev == 0:
		return ", although every log matches there"
	case onWire.Term == r.Term && r.Prev <= onWire.Acked:
		return fmt.Sprintf(", although it has acknowledged the entries up to %d", onWire.Acked)
	case r.Hint > 0 && r.Hint < r.Prev:
		return fmt.Sprintf(": it replies that its log matches up to entry %d at most", r.Hint)
	case w.wireShows():
		return w.compareOnWire(n.ID, r)
	}
	return ""
}

func compareEntry(n, leader *Node, i raftdef.Index) string {
	switch {
	case i > n.Seen.LastIndex:
		return fmt.Sprintf(": its log ends at entry %d", n.Seen.LastIndex)
	case i < n.Seen.Base:
		return fmt.Sprintf(", although its snapshot covers the entries up to %d", n.Seen.Base)
	case leader.Shows() != subject.ShowsAll || entryTerm(leader, i) == 0:
		return ""
	}
	return compareTerms(entryTerm(n, i), entryTerm(leader, i))
}

func (w *Watch) compareOnWire(id raftdef.NodeID, r activity.Rejection) string {
	n := &w.wire.nodes[id]
	if r.Prev > n.last {
		return fmt.Sprintf(": its messages show a log only up to entry %d", n.last)
	}
	if own := raftdef.Term(w.wire.check.EntryTerm(int64(n.logTerm), int64(r.Prev))); own != 0 && r.PrevTerm != 0 {
		return compareTerms(own, r.PrevTerm)
	}
	return ""
}

func compareTerms(own, leaders raftdef.Term) string {
	if own == leaders {
		return "" // the entry may have been replaced since the rejection
	}
	return fmt.Sprintf(": its own entry there has term %d, and the leader's term %d", own, leaders)
}
