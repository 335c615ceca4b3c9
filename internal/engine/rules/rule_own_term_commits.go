package rules

import (
	"math"
	"slices"
	"time"

	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/timeline"
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

var _ = situation.Define(120, figure8, rule.Rule{
	Name: rule.OwnTermCommits, Title: "old terms commit indirectly", Area: rule.Replication, Section: "§5.4.2",
	Nodes: 3, Needs: rule.Messages | rule.Writes,
	About: "A leader copies an entry of an earlier term to a bare majority (Figure 8).",
	Check: "committed-entries", Code: "earlier-term", Statements: []string{failure.RuleOwnTerm},
}, situation.Requires(situation.OnWire("committed-entries",
	(*situation.Forgery).CommitAcknowledged), inheritedOnMajority))

const (
	inheritedOnMajority = "write(s) of an earlier term reached a bare majority"
	// backlog is more entries than a usual append holds.
	backlog = 140
)

// figure8 has a leader return in a later term, and copy entries of its earlier term to a bare majority. A leader that
// begins with a no-op has them acknowledged alone only if they do not fit in one append.
func figure8(d *situation.Tester) {
	copyInherited(d, 1)
	if d.Clients() != nil && d.Wanted(inheritedOnMajority) && d.Trace().First(0, mixesTerms) != nil {
		elected := copyInherited(d, backlog)
		if elected {
			d.Cannot("a new leader sends the earlier entries together with one of its own term", inheritedOnMajority)
		}
	}
	d.Try(func(d *situation.Tester) { copyInherited(d, 1) }, "no entry of an earlier term reached a majority",
		inheritedOnMajority)
}

// mixesTerms reports whether an append has entries of its own term and of an earlier one.
func mixesTerms(e *trace.Event) bool {
	n := len(e.Entries)
	return e.Kind == wire.Append && n > 1 && e.Entries[0].Term < e.Term && e.Entries[n-1].Term == e.Term
}

// copyInherited reports whether the leader was elected again with its uncommitted writes.
func copyInherited(d *situation.Tester, writes int) bool {
	leader := d.Settle()
	if leader == raftdef.None {
		return false
	}
	group := nodeset.With(d.Others(leader)[:d.Majority()-1], leader)
	d.IsolateAll()
	_, base := d.StartWrites(leader, writes)
	d.Wait(d.Moment() + time.Duration(writes)*4*timeline.LongestSync(d.Play))
	// The entry must not be accepted in its own term. Followers that campaign leave that term. With PreVote they do not,
	// so the leader restarts, and the old appends stay in their dead connections.
	left := func() bool {
		return !slices.ContainsFunc(nodeset.Without(group, leader), func(id raftdef.NodeID) bool {
			return d.Trace().Node(id).Term <= base.Term
		})
	}
	if d.PreVotes() || !d.Until(d.Timeouts(3), left) {
		if !d.Allows(subject.FaultCrash) {
			d.Cannot("the followers stay in their term, and crashes are excluded", inheritedOnMajority)
			return false
		}
		d.Hold("the appends so far", nodeset.Just(leader), d.Voters(), func(m *wire.Message) bool {
			return m.Kind.FromLeader() && m.Term == base.Term
		})
		d.Crash(leader)
		d.Restart(leader)
		d.Wait(d.BootTime())
	}
	from := d.Trace().Mark()
	d.Split(group)
	if !d.Elect(leader, group) {
		return false
	}
	d.Followed(leader, group)
	d.Wait(d.Heartbeats(2))
	d.Tally(from, inheritedCopy)
	return true
}

// inheritedCopy classifies the acknowledgement that puts an uncommitted entry of an earlier term on a majority, if the
// leader shows its commit index before any entry of its own term, or every node's copy, could justify a commit.
func inheritedCopy(t *trace.Trace, e *trace.Event) string {
	index, term := e.Acknowledges(), e.Node.Term
	if !e.Delivered || index == 0 || !e.Node.Leading() {
		return ""
	}
	own := int64(math.MaxInt64) // the first index of the leader's term
	inherited := false
	for _, a := range t.Since(0, func(a *trace.Event) bool { return a.SentBy(e.To, wire.Append) && a.Term == term }) {
		for _, entry := range a.Entries {
			if entry.Term == term {
				own = min(own, entry.Index)
			}
			inherited = inherited || entry.Index == index && entry.Term != 0 && entry.Term < term && a.Commit < index
		}
	}
	acknowledges := func(index int64) func(*trace.Event) bool {
		return func(r *trace.Event) bool {
			return r.Delivered && r.To == e.To && trace.RequestTerm(r.Message) == term && r.Acknowledges() >= index
		}
	}
	if !inherited || !t.CompletesMajority(e, acknowledges(index)) {
		return ""
	}
	justified := t.First(0, acknowledges(own))
	shown := t.First(e.Place, func(a *trace.Event) bool {
		return a.Leads(e.To) && a.Term == term && a.Has.All(wire.HasCommit)
	})
	if justified == nil && shown != nil || justified != nil && justified.Place > e.Place &&
		(t.Habits.ReportsCommit || shown != nil && shown.Place < justified.Place) {
		return inheritedOnMajority
	}
	return ""
}
