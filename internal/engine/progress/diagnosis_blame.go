package progress

import (
	"slices"

	"raftsim/internal/engine/observe"
	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

// blame corrects the node that a stall names. A stall is the first thing that is missing at one instant, at which a
// healthy follower may be between two heartbeats or two leaders. A follower whose exchange with the leader has kept
// repeating during the wait is stuck for certain. If a library's bug explains that follower, the stall stays as it is,
// or else accepting that bug would hide the other node's.
func (p *Check) blame(s stall) stall {
	moved := p.repeatingStall(s).formerly(s.kind)
	if moved.fields.Node == s.fields.Node {
		return moved
	}
	if _, evidence := p.Watch.LibraryBug(moved.asFinding()); evidence != "" {
		return s
	}
	return moved
}

// formerly returns the stall with the kind, if any, that an earlier release gave to it.
func (s stall) formerly(k *failure.Kind) stall {
	if k != nil && k != s.kind {
		s.fields = failure.Formerly(s.fields, k)
	}
	return s
}

func (s stall) asFinding() *observe.Finding {
	found := &observe.Finding{Kind: observe.Violated, Fields: s.fields}
	found.Property, found.Code = s.kind.Check, s.kind.Code
	return found
}

// foremost chooses among the stalls of several followers. One with a library's label may be accepted, so it yields to
// that of a node which has not caught up during the whole wait. Any other node may only be between two leaders.
func (p *Check) foremost(stalls []stall) stall {
	labelled := func(s stall) bool {
		bug, _ := p.Watch.LibraryBug(s.asFinding())
		return bug != ""
	}
	known := slices.IndexFunc(stalls, labelled)
	if known < 0 {
		return stalls[0]
	}
	for _, s := range stalls {
		if !labelled(s) && p.caughtUpAt[s.fields.Node] <= p.begun {
			return s
		}
	}
	return stalls[known].formerly(stalls[0].kind)
}

// repeatingStall returns the stall of a follower whose exchange repeats, or else s.
func (p *Check) repeatingStall(s stall) stall {
	if s.kind != stuckNotFollowing && s.kind != stuckBehind || s.lacksLeader() || p.repeats(s.fields.Node) {
		return s
	}
	leader := p.Watch.Node(s.fields.Peer)
	for _, n := range p.followers(leader) {
		if n == leader || !p.repeats(n.ID) {
			continue
		}
		f := s.fields
		f.Node, f.Last, f.Commit, f.Applied = n.ID, n.Seen.LastIndex, n.Seen.Commit, n.Seen.Applied
		if !p.OnWire() {
			return stall{whyBehind(n, leader), lacksEntries, f}
		}
		f.Last = p.Wire(n.ID).Acked
		if loop := p.snapshotStall(f); loop.kind != nil {
			return loop
		}
		if e := observe.Repeating(p.Watch, n.ID); e.Rejections > 0 {
			f.Peer, f.Term = e.Leader, e.Last.Term
			return stall{stuckRejecting, rejectsAppends, f}
		}
	}
	return s
}

func (p *Check) repeats(id raftdef.NodeID) bool {
	e := observe.Repeating(p.Watch, id)
	return e != nil && e.RepeatsAfter(p.begun)
}
