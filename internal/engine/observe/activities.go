package observe

import (
	"slices"
	"time"

	"raftsim/internal/engine/activity"
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// activityView implements [activity.Cluster], from the nodes' state or else from their messages.
type activityView struct{ w *Watch }

func (w *Watch) watchActivities() {
	c, caps := &w.Scenario.Cluster, w.Subject.Capabilities()
	w.activities = activity.New(w.world, activityView{w}, len(w.all), activity.Timing{
		Timeouts: raftdef.Timeouts{
			ElectionMin: c.ElectionTimeout.Min, ElectionMax: c.ElectionTimeout.Max, Heartbeat: c.Heartbeat,
		},
		Startup:   max(caps.Startup, c.Lease), // a node may wait for its last lease to end
		SlowDisks: max(c.DiskSync.Max-script.UsualSyncMax, 0),
		Connects:  caps.Has(capability.Native),
		PreVote:   w.Scenario.Everywhere(script.HasPreVote) && w.Subject.Has(subject.PreVote),
		Exact:     w.Promises,
	})
}

// noteRareMessage shows the activities a message that is neither an append nor its acknowledgement.
func (w *Watch) noteRareMessage(n *Node, to raftdef.NodeID, rm *raftdef.Message) {
	if m, ok := wire.Convert(rm, false); ok && w.wire == nil && int(to) < len(w.nodes) {
		m.From, m.To = n.ID, to
		w.activities.Sent(&m, n.Seen.Commit)
	}
}

func (v activityView) Leader() (raftdef.NodeID, raftdef.Term, bool) {
	if v.w.Hidden() {
		return raftdef.None, 0, false
	}
	id := v.w.Leader()
	return id, v.w.nodes[id].Seen.Term, true
}

func (v activityView) Members() *raftdef.Configuration { return v.w.Members.Configuration }

func (v activityView) Intact(id raftdef.NodeID) bool {
	n := &v.w.nodes[id]
	return !n.Wiped && !n.PutBack && !n.reborn
}

func (v activityView) BootedAt(id raftdef.NodeID) time.Duration { return v.w.nodes[id].BootedAt }

// Replicated requires only committed entries of a learner, and of any follower until the leader has added one.
func (v activityView) Replicated(leader, follower raftdef.NodeID) (has, due raftdef.Index) {
	w := v.w
	l, f := &w.nodes[leader], &w.nodes[follower]
	members := l.Configuration()
	if members == nil {
		members = w.Members.Configuration
	}
	if !members.Member(follower) || w.Members.Find(follower) == nil {
		return 0, 0
	}
	if l.Shows() != subject.ShowsAll {
		return v.replicatedOnWire(leader, follower)
	}
	has, due = f.Seen.Commit, l.Seen.Commit
	if f.Seen.LastTerm == l.Seen.Term || entryTerm(l, f.Seen.LastIndex) == f.Seen.LastTerm {
		has = f.Seen.LastIndex
	}
	if l.Seen.LastTerm == l.Seen.Term && members.Voter(follower) {
		due = l.Seen.LastIndex
	}
	return has, due
}

func (v activityView) replicatedOnWire(leader, follower raftdef.NodeID) (has, due raftdef.Index) {
	w := v.w
	led, ok := w.Wire(leader)
	if !ok || !led.IndexesKnown || !v.wireComplete() || w.promises.removals[follower] {
		return 0, 0
	}
	// A leader may have stepped down in silence, and a server may take its time to add its first followers.
	f := &w.wire.nodes[follower]
	if f.AckUnknown || w.world.Now()-led.LedAt > w.Scenario.Cluster.ElectionTimeout.Max || f.Term == 0 {
		return 0, 0
	}
	has, due = f.last, min(led.Commit, led.Last)
	if led.LastTerm == led.Term && w.Members.Voter(follower) {
		due = led.Last
	}
	return has, due
}

// wireComplete reports whether the decoded messages are all that the members exchange.
func (v activityView) wireComplete() bool {
	ww := v.w.wire
	return !ww.hasGroups && !ww.sideFed && ww.skipped == nil && v.w.Subject.Capabilities().MaxVoters == 0
}

// Electable is false while a node runs that is no member, or has other members: it may disrupt elections.
func (v activityView) Electable(nodes []raftdef.NodeID) bool {
	w := v.w
	if w.wire != nil && (len(nodes) < 2 || !v.wireComplete()) {
		return false
	}
	for _, id := range nodes {
		n := &w.nodes[id]
		differs := w.promises.removals[id]
		if n.Shows() == subject.ShowsAll {
			differs = n.Configuration() != nil && !sameVoters(n.Configuration(), w.Members.Configuration)
		}
		if differs || w.Members.Find(id) == nil {
			return false
		}
	}
	return w.Members.Quorum(func(m raftdef.Member) bool { return slices.Contains(nodes, m.ID) })
}

func sameVoters(a, b *raftdef.Configuration) bool {
	same := func(x, y raftdef.Member) bool { return x.ID == y.ID }
	return slices.EqualFunc(a.Voters, b.Voters, same) && slices.EqualFunc(a.Outgoing, b.Outgoing, same)
}

// Report fails the built-in Raft, whose policies are known, while it keeps the timeouts on which the limits rest.
func (v activityView) Report(k *failure.Kind, f failure.Fields) {
	switch w := v.w; {
	case w.Subject.Capabilities().Waives(k.Check):
	case w.Promises && !OtherTimers(w):
		w.fail(failure.FromTimer, k, f, nil)
	default:
		Warn(w, k, f)
	}
}

// entryTerm returns the term of an entry of a node that shows its log, or 0 if it has no such entry.
func entryTerm(n *Node, i raftdef.Index) raftdef.Term {
	if i == n.Seen.Base {
		return n.Seen.BaseTerm
	}
	if i > n.Seen.Base && i <= n.Seen.LastIndex {
		return termAt(n.View, i)
	}
	return 0
}
