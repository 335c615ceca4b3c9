package narrative

import (
	"cmp"
	"fmt"

	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/words"
	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// This file states what a node that does not catch up has been sent, and has applied.

// unappliedCommit diagnoses a program that has an entry, has been told of its commit, and does not apply it.
func unappliedCommit(f *finder, v *Violation) Diagnosis {
	id, applied := v.behind, v.Fields.Applied
	if id == raftdef.None || !v.is(failure.ReplicaBehind) {
		return Diagnosis{}
	}
	var accepted, announced raftdef.Index
	first, boot := -1, f.lastBoot(id, -1, v.at)
	for _, t := range f.trafficUpTo(v.at) {
		switch {
		case t.Event < boot:
		case t.Kind == wire.AppendReply && t.From == id && succeeds(t):
			accepted = max(accepted, cmp.Or(t.Append.End, t.Match))
		case t.Kind == wire.Append && t.To == id && t.Delivered:
			announced = max(announced, t.Append.Commit)
		}
		if first < 0 && min(accepted, announced) > applied {
			first = t.Event
		}
	}
	if first < 0 || min(accepted, announced) < v.Fields.Index {
		return Diagnosis{}
	}
	f.add(first, itself)
	f.claim(some{kinds: appendReplies, from: id, says: saysYes, reaching: accepted})
	why := fmt.Sprintf("%v has acknowledged entry %d and received commit index %d, but has not applied entry %d",
		id, accepted, announced, applied+1)
	if v.Persister {
		why += " through the apply channel"
	}
	return stalled(SlowApply, why, "")
}

// idleApplyChannel diagnoses a lab's leader that has committed entries well after its last apply, and well before the
// end of the stall.
func idleApplyChannel(f *finder, v *Violation) Diagnosis {
	margin, last := settlingTimeouts*f.longestTimeout(v), v.At-v.Fields.ApplyIdle
	from, to := last+margin, f.Events[v.at].At-margin
	if v.leader != v.Fields.Leader || from >= to {
		return Diagnosis{}
	}
	t := &f.Nodes[v.leader-1]
	if t.At(f.until(to, v.at)).Commit <= t.At(f.until(from, v.at)).Commit {
		return Diagnosis{}
	}
	f.claim(fromVerdict{})
	why := fmt.Sprintf("%v has announced commit index %d, but its apply channel has delivered nothing since %s",
		v.leader, t.At(v.at).Commit, words.Duration(last))
	return stalled(SlowApply, why, "")
}

// unsentEntries diagnoses a leader that sends only heartbeats to a follower that lacks entries, and accepts those.
func unsentEntries(f *finder, v *Violation) Diagnosis {
	leader, id := v.leader, v.behind
	if id == raftdef.None || f.Nodes[id-1].At(v.at).LastIndex >= f.Nodes[leader-1].At(v.at).LastIndex {
		return Diagnosis{}
	}
	end := f.lastEvent(-1, v.at, func(e *event) bool { return e.Kind != recording.Gap })
	since := f.lastEvent(-1, end, func(e *event) bool {
		carries := e.From == leader && e.Node == id && (e.Entries > 0 || e.RPC == raftdef.MsgInstallSnapshot)
		return carries || e.Kind == recording.Gap || e.Kind == recording.Refusal && e.From == id && e.Node == leader
	})
	since = max(since, f.lastChange(leader, end, wins), 0)
	verb := "has delivered to" // only decoded messages are recorded when they leave
	for _, t := range f.trafficUpTo(end) {
		verb = "has sent"
		if t.From == leader && t.To == id && (t.Kind == wire.Snapshot || t.Append.End > t.Append.Prev) {
			since = max(since, t.Event)
		}
	}
	accepted := f.lastEvent(since, end, func(e *event) bool {
		return e.From == id && e.Node == leader && (e.Kind == recording.Reply || e.Routine() && !e.Segment)
	})
	if accepted < 0 || f.Events[accepted].At-f.Events[since].At < settlingTimeouts*f.longestTimeout(v) {
		return Diagnosis{}
	}
	f.add(since, itself)
	f.claim(none{kinds: snapshots, from: leader, to: id, since: since, until: end})
	why := fmt.Sprintf("%v %s %v neither entries nor a snapshot from %s to %s, although %[3]v accepts its heartbeats",
		leader, verb, id, f.timeOf(since), f.timeOf(end))
	return stalled(SlowLeader, why, words.Replicates)
}
