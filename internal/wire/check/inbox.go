package check

import (
	"slices"

	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// maxRanges bounds the ranges of received entries per node.
const maxRanges = 256

// inbox bounds from above what a node can have learned from leaders. It survives restarts and wipes, which only makes
// the bound weaker.
type inbox struct {
	// ranges lists the entries delivered; a term of 0 matches any. Any entry up to floor may have arrived as well.
	ranges []span
	floor  int64
	// reach is the highest index delivered, and told the highest commit index.
	reach, told int64
	// termless is set once an append without a term was delivered.
	termless bool

	// appends counts the deliveries in this boot. The latest had the Arrival latest, and compactableBefore is the
	// value of compactable before it.
	appends           int
	latest            uint64
	compactableBefore int64
	// event is the latest delivery of entries.
	event uint64
	// firstTerm is the lowest term that each leader has delivered in this boot.
	firstTerm map[raftdef.NodeID]int64
}

func (in *inbox) restart() {
	in.appends = 0
	clear(in.firstTerm)
}

// compactable returns the highest index that a snapshot of a follower's log can cover.
func (in *inbox) compactable() int64 { return max(in.floor, min(in.reach, in.told)) }

// add merges a range with those of the same term that it overlaps or touches.
func (in *inbox) add(s span) {
	in.ranges = slices.DeleteFunc(in.ranges, func(old span) bool {
		joins := old.term == s.term && old.lo <= s.hi+1 && s.lo <= old.hi+1
		if joins {
			s.lo, s.hi = min(s.lo, old.lo), max(s.hi, old.hi)
		}
		return joins || old.hi <= in.floor
	})
	if in.ranges = append(in.ranges, s); len(in.ranges) > maxRanges {
		in.floor = max(in.floor, in.ranges[0].hi)
		in.ranges = slices.Delete(in.ranges, 0, 1)
	}
}

// missing returns the first entry of s that was never delivered, or 0. If s has no term, any entry will do.
func (in *inbox) missing(s span) int64 {
	if s.hi <= in.floor {
		return 0
	}
	for next := max(s.lo, in.floor+1); next <= s.hi; {
		i := slices.IndexFunc(in.ranges, func(r span) bool {
			return r.lo <= next && next <= r.hi && (r.term == s.term || r.term == 0 || s.term == 0)
		})
		if i < 0 {
			return next
		}
		next = in.ranges[i].hi + 1
	}
	return 0
}

// receives records the delivery of a leader's message.
func (c *Checker) receives(n *node, m *wire.Message) {
	in, extent := &n.inbox, c.extent(m)
	in.appends++
	in.latest, in.compactableBefore = c.clock, in.compactable()
	in.told = max(in.told, m.Commit)
	if !(m.Has | c.Dialect.Fields[wire.Append]).All(wire.HasCommit) {
		in.told = unbounded
	}
	switch {
	case m.Kind == wire.Snapshot || extent == unbounded:
		in.floor = max(in.floor, extent)
	case len(m.Entries) > 0:
		in.reach, in.event = max(in.reach, extent), c.event
		for s := range runs(m, c.event) {
			in.add(s)
		}
	}
	if m.Kind == wire.Heartbeat {
		return
	}
	if !m.Has.All(wire.HasTerm) {
		in.termless = true
		return
	}
	if in.firstTerm == nil {
		in.firstTerm = map[raftdef.NodeID]int64{}
	}
	if first, ok := in.firstTerm[m.From]; !ok || m.Term < first {
		in.firstTerm[m.From] = m.Term
	}
	if t := c.terms.get(m.Term); t != nil {
		p := t.peer(n.id)
		p.reached, p.offered = true, max(p.offered, c.verifiable(m))
		if m.Flaw.Kind == wire.NoTerm {
			p.termless, p.termlessIndex = m.Flaw, m.Index
		}
	}
}
