package rules

import (
	"slices"

	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

var _ = situation.Define(125, followerCommits, rule.Rule{
	Name: rule.FollowerCommits, Title: "followers learn commits", Area: rule.Replication, Section: "Figure 2",
	Nodes: 4, Needs: rule.Messages | rule.Writes,
	About: "A follower is elected, and shows its commit index before it can commit an entry. One with a conflicting " +
		"tail restarts, gets a higher commit index in an append that ends before that tail, and serves reads.",
	Check: "committed-entries", Code: "not-acknowledged", Failures: []string{"progress/commit-not-learned"},
	Statements: []string{failure.RuleCommitMatching},
	Symptoms:   []string{"linearizability", "state-machine-safety"}, WrongReads: true,
},
	situation.Requires(situation.Tested(commitNotLearned), commitShown),
	situation.Requires(situation.WrongRead, commitBeforeTail, restartWithTail),
)

const (
	commitShown      = "former follower(s) announced a commit index"
	commitBeforeTail = "append(s) ended before a conflicting tail, with a commit index beyond it"
	restartWithTail  = "node(s) restarted with entries that were then replaced"
)

var commitNotLearned = failure.Define(failure.Kind{
	Check: script.Progress, Code: "commit-not-learned", About: failure.Votes, Rule: failure.RuleCommitFromLeader,
	Detail: "{node} was told as a follower that index {index} is committed, but announces commit index {other_index} " +
		"as leader of term {term}",
	Summary: "{node} does not advance its commit index as a follower, so it applies no entries (paper Figure 2)",
})

func followerCommits(d *situation.Tester) {
	if !d.Watch().Capabilities().HasAny(capability.WireCommits | capability.RPCs) {
		d.Cannot("the messages have no commit index", commitShown, commitBeforeTail)
	}
	d.Try(electFollower, "no new leader announced a commit index before its first commit", commitShown)
	commitBesideConflict(d)
}

// electFollower replaces the leader by a follower whose own entries reach one node less than a majority.
func electFollower(d *situation.Tester) {
	old := d.Settle()
	if old == raftdef.None {
		return
	}
	// A second write follows, because a leader may announce a commit only with its next entry.
	committed := d.Trace().Node(old).Led
	if d.Commit(d.Running(), 1) != old || !d.Followed(old, d.Running()) {
		return
	}
	d.Wait(d.Heartbeats(2))
	from, rest := d.Trace().Mark(), d.Others(old)
	successor := rest[0]
	d.Split(rest)
	d.Hold("new entries", nodeset.Just(successor), rest[d.Copies()-1:], func(m *wire.Message) bool {
		return slices.ContainsFunc(m.Entries, func(e wire.Entry) bool { return e.Term == m.Term || e.Term == 0 })
	})
	if !d.Elect(successor, rest) {
		return
	}
	d.Wait(d.Heartbeats(3))
	d.StartWrites(successor, 1) // an idle leader may send no append to a follower that has matched its log
	d.UpdateHabits()
	learned, forgotten := inheritedCommit(d.Trace(), from, successor, committed.Index)
	switch {
	case learned:
		d.SawTested(commitShown, noticesForgottenCommit(d.Trace(), from, successor, committed.Index))
	case forgotten != nil:
		d.Fail(commitNotLearned, failure.Fields{
			Node: successor, Term: raftdef.Term(forgotten.Term), Index: raftdef.Index(committed.Index),
			OtherIndex: raftdef.Index(forgotten.Commit),
		})
	}
}

// noticesForgottenCommit lowers the commit index in a new leader's messages. In a cluster of three, the first
// acknowledgement of a no-op commits it, so the test allows none. The wrong index then only prevents a count.
func noticesForgottenCommit(t *trace.Trace, from trace.Mark, leader raftdef.NodeID, index int64) bool {
	forged := t.Altered(from, func(m *wire.Message) { m.Commit = min(m.Commit, index-1) })
	_, proof := inheritedCommit(forged, 0, leader, index)
	acknowledges := func(e *trace.Event) bool { return e.DeliveredTo(leader, wire.AppendReply) && e.OK }
	return proof != nil || t.First(from, acknowledges) == nil
}

// inheritedCommit reports whether a new leader announces a committed index that it was told as a follower. Otherwise
// it returns an append that proves it has not learned the index, or nil. A leader may limit the commit index to the
// receiver's match index, so only an append that follows the receiver's acknowledgement is a proof.
func inheritedCommit(
	t *trace.Trace, from trace.Mark, leader raftdef.NodeID, index int64,
) (learned bool, proof *trace.Event) {
	matched := map[raftdef.NodeID]*trace.Event{}
	for _, e := range t.Events(from) {
		switch reply := matched[e.To]; {
		case e.DeliveredTo(leader, wire.AppendReply) && e.OK && e.Node.Leading() && matched[e.From] == nil:
			if e.Acknowledges() >= index || e.Request != nil && e.Request.Index >= index {
				matched[e.From] = e
			}
		case !e.Leads(leader) || !e.Has.All(wire.HasCommit) || e.Node.Told < index:
		case e.Commit >= index:
			return true, nil
		case e.Kind == wire.Append && e.Index >= index && reply != nil && e.At-reply.At > t.Habits.Heartbeat/2:
			proof = e
		}
	}
	return false, proof
}
