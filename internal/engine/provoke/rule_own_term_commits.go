package provoke

import (
	"math"
	"slices"
	"time"

	"raftsim/internal/engine/timeline"
	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft"
	"raftsim/scenarios/subject"
)

var _ = define(120, figure8, rule.Rule{
	Name: rule.OwnTermCommits, Title: "old terms commit indirectly", Area: rule.Replication, Section: "§5.4.2",
	Nodes: 3, Needs: rule.Messages | rule.Writes,
	About: "A leader copies an entry of an earlier term to a bare majority (Figure 8).",
	Check: "committed-entries", Code: "earlier-term", Statements: []string{failure.RuleOwnTerm},
}, requires(onWire("committed-entries", (*forgery).commitAcknowledged), inheritedOnMajority))

const (
	inheritedOnMajority = "write(s) of an earlier term reached a bare majority"
	// backlog is more entries than a usual append holds.
	backlog = 140
)

// figure8 has a leader return in a later term, and copy entries of its earlier term to a bare majority. A leader that
// begins with a no-op has them acknowledged alone only if they do not fit in one append.
func figure8(d *tester) {
	copyInherited(d, 1)
	if d.Clients() != nil && d.wanted(inheritedOnMajority) && d.Trace().first(0, mixesTerms) != nil {
		elected := copyInherited(d, backlog)
		if elected {
			d.cannot("a new leader sends the earlier entries together with one of its own term", inheritedOnMajority)
		}
	}
	d.try(func(d *tester) { copyInherited(d, 1) }, "no entry of an earlier term reached a majority", inheritedOnMajority)
}

// mixesTerms reports whether an append has entries of its own term and of an earlier one.
func mixesTerms(e *event) bool {
	n := len(e.Entries)
	return e.Kind == wire.Append && n > 1 && e.Entries[0].Term < e.Term && e.Entries[n-1].Term == e.Term
}

// copyInherited reports whether the leader was elected again with its uncommitted writes.
func copyInherited(d *tester, writes int) bool {
	leader := d.settle()
	if leader == raft.None {
		return false
	}
	group := with(d.others(leader)[:d.majority()-1], leader)
	d.isolateAll()
	_, base := d.startWrites(leader, writes)
	d.wait(d.moment() + time.Duration(writes)*4*timeline.SyncMax)
	// The entry must not be accepted in its own term. Followers that campaign leave that term. With PreVote they do not,
	// so the leader restarts, and the old appends stay in their dead connections.
	left := func() bool {
		return !slices.ContainsFunc(without(group, leader), func(id raft.NodeID) bool {
			return d.Trace().Node(id).term <= base.term
		})
	}
	if d.preVotes() || !d.until(d.timeouts(3), left) {
		if !d.allows(subject.FaultCrash) {
			d.cannot("the followers stay in their term, and crashes are excluded", inheritedOnMajority)
			return false
		}
		d.hold("the appends so far", just(leader), d.voters(), func(m *wire.Message) bool {
			return m.Kind.FromLeader() && m.Term == base.term
		})
		d.crash(leader)
		d.restart(leader)
		d.wait(d.bootTime())
	}
	from := d.Trace().mark()
	d.split(group)
	if !d.elect(leader, group) {
		return false
	}
	d.followed(leader, group)
	d.wait(d.heartbeats(2))
	d.tally(from, inheritedCopy)
	return true
}

// inheritedCopy classifies the acknowledgement that puts an uncommitted entry of an earlier term on a majority, if the
// leader shows its commit index before any entry of its own term, or every node's copy, could justify a commit.
func inheritedCopy(t *trace, e *event) string {
	index, term := e.acknowledges(), e.node.term
	if !e.delivered || index == 0 || !e.node.leading() {
		return ""
	}
	own := int64(math.MaxInt64) // the first index of the leader's term
	inherited := false
	for _, a := range t.since(0, func(a *event) bool { return a.sentBy(e.To, wire.Append) && a.Term == term }) {
		for _, entry := range a.Entries {
			if entry.Term == term {
				own = min(own, entry.Index)
			}
			inherited = inherited || entry.Index == index && entry.Term != 0 && entry.Term < term && a.Commit < index
		}
	}
	acknowledges := func(index int64) func(*event) bool {
		return func(r *event) bool {
			return r.delivered && r.To == e.To && requestTerm(r.Message) == term && r.acknowledges() >= index
		}
	}
	if !inherited || !t.completesMajority(e, acknowledges(index)) {
		return ""
	}
	justified := t.first(0, acknowledges(own))
	shown := t.first(e.place, func(a *event) bool { return a.leads(e.To) && a.Term == term && a.Has.All(wire.HasCommit) })
	if justified == nil && shown != nil || justified != nil && justified.place > e.place &&
		(t.habits.reportsCommit || shown != nil && shown.place < justified.place) {
		return inheritedOnMajority
	}
	return ""
}
