package narrative

import (
	"fmt"
	"slices"

	"raftsim/internal/explain/recording"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// A follower that does not catch up may never have been sent anything that it could accept. This file examines the
// leader's appends before the follower is judged.

const (
	ruleNextIndex = "in Raft, nextIndex never falls below the first index of the log, and a leader ignores the " +
		"replies to its appends of earlier terms (paper Figure 2)"
	ruleCompactedTerm = "the usual cause is that the leader has compacted that entry. It must keep the term of its " +
		"snapshot's last entry, and send the snapshot to a follower that needs earlier entries (paper §7)"
)

// sinceLastGain returns the messages between a leader and a follower up to an event, since the follower last got a
// snapshot or acknowledged entries. A reply that is not paired with its append counts as such an acknowledgement.
func sinceLastGain(q query, leader, follower raftdef.NodeID, at int) (exchange []*recording.Transmission) {
	for i, t := range slices.Backward(q.trafficUpTo(at)) {
		if routeOf(&t) != (route{from: leader, to: follower}) {
			continue
		}
		empty := t.Append.Term != 0 && t.Append.End == t.Append.Prev
		if t.Kind == wire.Snapshot || t.Kind == wire.AppendReply && succeeds(t) && !empty {
			break
		}
		exchange = append(exchange, &q.Traffic[i])
	}
	slices.Reverse(exchange)
	return exchange
}

// unusableAppends diagnoses a leader whose latest appends to a lagging follower have a position that fits no log.
func unusableAppends(f *finder, v *Violation) Diagnosis {
	leader, behind := v.leader, v.behind
	if behind == raftdef.None {
		return Diagnosis{}
	}
	exchange, now := sinceLastGain(f.query, leader, behind, v.at), f.Nodes[leader-1].At(v.at)
	var sent, rejected streak
	for _, t := range exchange {
		switch {
		case t.Delivered || t.Error != "":
		case t.Kind == wire.Append && t.Flaw.Kind != 0 && t.Term == now.Term:
			sent.add(t)
		case t.Kind == wire.Append && t.Append.End > t.Append.Prev:
			sent, rejected = streak{}, streak{}
		case t.Kind == wire.AppendReply && t.Rejected && t.Flaw.Kind != 0 && t.Term <= now.Term:
			rejected.add(t)
		}
	}
	if sent.count == 0 || !persists(f.query, rejected, v.at) {
		return Diagnosis{}
	}
	f.claim(atLeast{rejected.count, messages{kinds: appendReplies, from: behind, to: leader, says: saysNo}})
	f.add(rejected.last.Event, cause)
	return flawedAppends(f, exchange, sent)
}

// flawedAppends describes a series of appends with a flaw, and the rejection after which it began.
func flawedAppends(f *finder, exchange []*recording.Transmission, sent streak) Diagnosis {
	first, flaw := sent.first, sent.last.Flaw
	f.add(first.Event, itself)
	why := fmt.Sprintf("%v keeps sending %v appends with %v, which fits no log", first.From, first.To, flaw)
	d := stalled(SlowLeader, why, "")
	d.Node, d.Damage = first.From, f.moment(first.Event)
	switch flaw.Kind {
	case wire.BeforeStart:
		d.Rule = ruleNextIndex
	case wire.NoTerm:
		d.Rule = ruleCompactedTerm
	}
	for _, t := range slices.Backward(exchange[:slices.Index(exchange, first)]) {
		if t.Kind != wire.AppendReply || !t.Delivered || !t.Rejected {
			continue
		}
		f.add(t.Event, itself)
		if term := t.Append.Term; term != 0 && term < first.Term {
			f.note(t.Event, fmt.Sprintf("this reply is to an append of term %d", term))
			d.Text += fmt.Sprintf(". That began after a late rejection of its append of term %d", term)
			d.Damage = f.moment(t.Event)
		}
		break
	}
	return d
}

// compactedPrevious adds the sending of a previous entry without a term, and its usual cause.
func compactedPrevious(f *finder, v *Violation) Diagnosis {
	sent := v.at
	for sent >= 0 && f.Events[sent].Node != v.Fields.Node {
		sent = f.CausedBy(sent)
	}
	f.add(sent, itself)
	built := sent
	for built >= 0 && f.Events[built].Packet() && !f.Events[built].Segment { // it has waited for a connection
		built = f.CausedBy(built)
	}
	return Diagnosis{Rule: ruleCompactedTerm, addsRule: true, Damage: f.moment(built)}
}

// termlessTrigger accuses the sender of the append at which a node has panicked, if the sender reports a term for the
// previous entry and the append has none.
func termlessTrigger(f *finder, v *Violation) Diagnosis {
	e, sent := &f.Events[v.at], f.CausedBy(v.at)
	if !isAppend(e) || e.PrevIndex == 0 || e.PrevTerm != 0 || sent < 0 || e.From == raftdef.None {
		return Diagnosis{}
	}
	sender := &f.Nodes[e.From-1]
	if sender.At(sent).Shows != subject.ShowsAll || sender.Term(e.PrevIndex, sent) == 0 {
		return Diagnosis{}
	}
	f.claim(reported{e.From})
	f.add(sent, itself)
	d := because("%v had sent it an append with previous index %d and previous term 0", e.From, e.PrevIndex)
	d.Node, d.Rule = e.From, ruleCompactedTerm
	return d
}

// misreadLogEnd diagnoses a candidate that has named a wrong last entry without having received any since a restart.
func misreadLogEnd(f *finder, v *Violation) Diagnosis {
	id := v.Fields.Node
	boot := f.lastBoot(id, -1, v.at)
	if boot < 0 || f.lastBoot(id, -1, boot-1) < 0 {
		return Diagnosis{}
	}
	was := f.Nodes[id-1].KnownLog(boot).At(v.Fields.Last).Term
	if was == 0 || was == v.Fields.EntryTerm {
		return Diagnosis{}
	}
	f.claim(rebooted{id, boot - 1, v.at}, none{kinds: leading, to: id, delivered: true, since: boot})
	f.restart(boot)
	d := because("before its restart at %s, its entry %d was of term %d", f.timeOf(boot), v.Fields.Last, was)
	d.Damage = f.moment(boot)
	return d
}

// lastContact adds the leader's last message to a node that has campaigned too soon after it, and the node's reply.
func lastContact(f *finder, v *Violation) Diagnosis {
	for _, m := range []messages{
		{kinds: leading, from: v.Fields.Peer, to: v.Fields.Node, term: v.Fields.Term, delivered: true},
		{kinds: appendReplies, from: v.Fields.Node, to: v.Fields.Peer, term: v.Fields.Term},
	} {
		if found := m.find(f.query, v, true); len(found) > 0 && v.Fields.Peer != raftdef.None {
			f.add(found[len(found)-1].Event, itself)
		}
	}
	return Diagnosis{}
}
