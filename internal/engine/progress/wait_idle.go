package progress

import (
	"slices"
	"time"

	"raftsim/internal/engine/observe"
	"raftsim/internal/engine/workload"
	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// This file applies the rule of progress to a leader without an entry of its term. Figure 2 requires no no-op, and such
// a leader can neither commit earlier entries (Raft paper §5.4.2) nor replace those beyond the end of its log.
//
// As on the wire, the followers must get the leader's log unaided. Only then does the leader get a write, which could
// otherwise hide a repair that needs traffic. Once it has appended that write, the whole rule applies.

// lacksOwnEntry reports whether a leader has no entry of its term, and need not have one. The built-in Raft guarantees
// a no-op.
func (env *Env) lacksOwnEntry(leader *observe.Node) bool {
	if leader.Seen.LastTerm >= leader.Seen.Term || leader.Shows() != subject.ShowsAll {
		return false
	}
	return !env.AppendsNoOp
}

// idleLag is [fullLag] for a leader without an entry of its term. The node may have further entries, and a higher
// commit index from an earlier leader.
func idleLag(n, leader *observe.Node) *failure.Kind {
	switch s := &n.Seen; {
	case !hasLogOf(n, leader):
		return whyBehind(n, leader)
	case s.Commit < leader.Seen.Commit || s.Applied != s.Commit:
		return stuckNotApplied
	}
	return nil
}

// hasLogOf reports whether a node has the leader's last entry, and therefore all earlier ones (Log Matching).
func hasLogOf(n, leader *observe.Node) bool {
	last := leader.Seen.LastIndex
	switch {
	case n.Seen.LastIndex <= last:
		return compareLogs(n, leader) == 0
	case n.Seen.Commit >= last: // the entry may be compacted
		return true
	}
	entries := n.View.Entries(last, last)
	return len(entries) == 1 && entries[0].Term == leader.Seen.LastTerm
}

// needsWrite reports whether the nodes have done all that is possible without a write, and something is left.
func (q *Quorum) needsWrite() bool {
	leader, w := q.leader(), q.Play.World
	if leader == nil || !q.lacksOwnEntry(leader) {
		return false
	}
	unreachable := func(n *observe.Node) bool {
		return !n.Up || n != leader && (w.Impeded(leader.ID, n.ID) || w.Impeded(n.ID, leader.ID))
	}
	return !slices.ContainsFunc(q.followers(leader), unreachable) &&
		q.laggard(leader, idleLag).kind == nil && q.stallUnder(leader).kind != nil
}

// idleWrite is the state of the write in one wait.
type idleWrite struct {
	// due is the earliest time of the next attempt, or 0 until a write is first needed.
	due time.Duration
	// impossible is set if no client could make the last attempt. The wait then requires only [idleLag].
	impossible bool
}

// offer sends the write if the nodes of p need it. The first attempt leaves a round for a late no-op. Another follows
// each round until the leader has an entry of its term, because a request may be lost.
func (w *idleWrite) offer(p *Quorum) {
	if p.now() < w.due || !p.needsWrite() {
		return
	}
	first := w.due == 0
	w.due = p.now() + p.Round(p.Nodes, p.Latency(p.Nodes))
	if first {
		return
	}
	leader := p.leader()
	cut := p.Play.World.Impeded(raftdef.None, leader.ID) || lossy(p.Play.Link(raftdef.None, raftdef.None))
	w.impossible = cut || !workload.WriteOnce(p.Play.Workload(), leader.ID)
	if w.impossible {
		p.reported.Exempt(exemptNoClient)
		return
	}
	p.Watch.Note("%v has no entry of term %d, so a new client sends it a write", leader.ID, leader.Seen.Term)
}
