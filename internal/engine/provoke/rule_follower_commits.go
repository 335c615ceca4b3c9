package provoke

import (
	"slices"

	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/raft"
)

var _ = define(125, followerCommits, rule.Rule{
	Name: "follower-commits", Title: "followers learn commits", Area: rule.Replication, Section: "Figure 2", Nodes: 4,
	Needs: rule.Messages | rule.Writes,
	About: "A follower is elected, and shows its commit index before it can commit an entry.",
	Check: "committed-entries", Code: "not-acknowledged", Failures: []string{"progress/commit-not-learned"},
}, requires(tested(commitNotLearned), commitShown))

const commitShown = "former follower(s) announced a commit index"

var commitNotLearned = failure.Define(failure.Kind{
	Check: script.Progress, Code: "commit-not-learned", About: failure.Votes, Rule: failure.RuleCommitFromLeader,
	Detail: "{node} was told as a follower that index {index} is committed, but announces commit index {other_index} " +
		"as leader of term {term}",
	Summary: "{node} does not advance its commit index as a follower, so it applies no entries (paper Figure 2)",
})

func followerCommits(d *tester) {
	if !d.Watch().Capabilities().HasAny(capability.WireCommits | capability.RPCs) {
		d.cannot("the messages have no commit index", commitShown)
	}
	d.try(electFollower, "no new leader announced a commit index before its first commit", commitShown)
}

// electFollower replaces the leader by a follower whose own entries reach one node less than a majority.
func electFollower(d *tester) {
	old := d.settle()
	if old == raft.None {
		return
	}
	// A second write follows, because a leader may announce a commit only with its next entry.
	committed := d.Trace().Node(old).led
	if d.commit(d.running(), 1) != old || !d.followed(old, d.running()) {
		return
	}
	d.wait(d.heartbeats(2))
	from, rest := d.Trace().mark(), d.others(old)
	successor := rest[0]
	d.split(rest)
	d.hold("new entries", just(successor), rest[d.majority()-1:], func(m *wire.Message) bool {
		return slices.ContainsFunc(m.Entries, func(e wire.Entry) bool { return e.Term == m.Term || e.Term == 0 })
	})
	if !d.elect(successor, rest) {
		return
	}
	d.wait(d.heartbeats(3))
	d.startWrites(successor, 1) // an idle leader may send no append to a follower that has matched its log
	d.updateHabits()
	learned, forgotten := inheritedCommit(d.Trace(), from, successor, committed.index)
	switch {
	case learned:
		d.sawTested(commitShown, noticesForgottenCommit(d.Trace(), from, successor, committed.index))
	case forgotten != nil:
		d.fail(commitNotLearned, failure.Fields{
			Node: successor, Term: raft.Term(forgotten.Term), Index: raft.Index(committed.index),
			OtherIndex: raft.Index(forgotten.Commit),
		})
	}
}

// noticesForgottenCommit lowers the commit index in a new leader's messages. In a cluster of three, the first
// acknowledgement of a no-op commits it, so the test allows none. The wrong index then only prevents a count.
func noticesForgottenCommit(t *trace, from mark, leader raft.NodeID, index int64) bool {
	forged := t.Altered(from, func(m *wire.Message) { m.Commit = min(m.Commit, index-1) })
	_, proof := inheritedCommit(forged, 0, leader, index)
	acknowledges := func(e *event) bool { return e.deliveredTo(leader, wire.AppendReply) && e.OK }
	return proof != nil || t.first(from, acknowledges) == nil
}

// inheritedCommit reports whether a new leader announces a committed index that it was told as a follower. Otherwise
// it returns an append that proves it has not learned the index, or nil. A leader may limit the commit index to the
// receiver's match index, so only an append that follows the receiver's acknowledgement is a proof.
func inheritedCommit(t *trace, from mark, leader raft.NodeID, index int64) (learned bool, proof *event) {
	matched := map[raft.NodeID]*event{}
	for _, e := range t.Events(from) {
		switch reply := matched[e.To]; {
		case e.deliveredTo(leader, wire.AppendReply) && e.OK && e.node.leading() && matched[e.From] == nil:
			if e.acknowledges() >= index || e.Request != nil && e.Request.Index >= index {
				matched[e.From] = e
			}
		case !e.leads(leader) || !e.Has.All(wire.HasCommit) || e.node.told < index:
		case e.Commit >= index:
			return true, nil
		case e.Kind == wire.Append && e.Index >= index && reply != nil && e.at-reply.at > t.habits.heartbeat/2:
			proof = e
		}
	}
	return false, proof
}
