package narrative

import (
	"fmt"
	"slices"

	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/words"
	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// This file adds the circumstances in which a running node lost an entry that it had acknowledged.

// earlierConflict explains a node that lacks an entry which it acknowledged, at an index where it can have had another.
// The messages do not show whether it deleted the entry or never stored it.
func earlierConflict(f *finder, v *Violation) Diagnosis {
	id, index, traffic := v.Fields.Node, v.Fields.Index, f.trafficUpTo(v.at)
	k := slices.IndexFunc(traffic, func(t recording.Transmission) bool {
		accepts := t.Kind == wire.AppendReply && !t.Delivered && t.From == id && !t.Rejected
		return accepts && t.Append.Term == v.Fields.Term && covers(t.Append, index)
	})
	if k < 0 {
		return Diagnosis{}
	}
	if past := conflictingPast(f.query, &f.Nodes[id-1], index, traffic[k].Event); past != "" {
		f.claim(some{kinds: appendReplies, from: id, term: v.Fields.Term, says: saysYes, reaching: index})
		text := fmt.Sprintf("%v lacks entry %d, which it acknowledged in term %d after %s (paper §5.3)",
			id, index, v.Fields.Term, past)
		if now := f.Nodes[id-1].At(v.at); now.Role == raftdef.Candidate && now.LastIndex > index {
			// It may have the entry, followed by older ones that it should have deleted.
			text = fmt.Sprintf("%v's log ends at %s, although it acknowledged entry %d in term %d after %s (paper §5.3)",
				id, words.Place(now.LastIndex, now.LastTerm), index, v.Fields.Term, past)
		}
		return Diagnosis{Headline: text, Rule: words.Conflicts, addsRule: true}
	}
	return Diagnosis{}
}

// conflictingPast says how a node can have had another entry at an index before it acknowledged one, or returns "".
func conflictingPast(q query, t *recording.Track, index raftdef.Index, acknowledged int) string {
	has := t.Term(index, acknowledged)
	for _, s := range slices.Backward(t.States[:t.Index(acknowledged-1)+1]) {
		had := t.Term(index, s.Event)
		switch {
		case s.LastIndex >= index && had != 0 && had < has:
			return fmt.Sprintf("holding an entry of term %d at that index", had)
		case s.LastIndex >= index:
			return ""
		case s.Role == raftdef.Leader && s.Term < has && s.LastIndex == index-1: // it may not have sent its last entry
			return fmt.Sprintf("leading term %d with a log that reached index %d or beyond", s.Term, s.LastIndex)
		}
	}
	return ""
}

// lateAppendSince adds the last append that ended before an entry and reached a node which had already acknowledged it.
// A follower that truncates after every append loses the entry there.
func lateAppendSince(f *finder, v *Violation) Diagnosis {
	id, index := v.Fields.Node, v.Fields.Index
	acknowledged := false
	var late *recording.Transmission
	for i, t := range f.trafficUpTo(v.at) {
		switch {
		case t.Kind == wire.AppendReply && t.From == id && !t.Delivered && !t.Rejected && covers(t.Append, index):
			acknowledged, late = true, nil
		case t.Kind == wire.AppendReply && t.From == id && t.Rejected && t.Append.Prev == index && late != nil:
			acknowledged = false // the entry is already gone, so no later append has deleted it
		case acknowledged && t.Kind == wire.Append && t.To == id && t.Delivered && t.Append.Term != 0 &&
			t.Append.End < index:
			late = &f.Traffic[i]
		}
	}
	if late != nil {
		f.add(late.Event, cause)
		f.note(late.Event, fmt.Sprintf("this append ends at index %d, and arrives after %v has acknowledged entry %d",
			late.Append.End, id, index))
		return Diagnosis{Damage: f.moment(late.Event)}
	}
	return Diagnosis{}
}

// snapshotSince adds the last snapshot that reached a node between its acknowledgement of an entry and the message that
// shows the entry to be gone.
func snapshotSince(f *finder, v *Violation) Diagnosis {
	if len(v.Fields.Events) == 0 {
		return Diagnosis{}
	}
	held := f.Place(slices.Min(v.Fields.Events))
	for i := v.at; held >= 0 && i > held; i-- {
		if e := &f.Events[i]; e.RPC == raftdef.MsgInstallSnapshot && e.Kind.Sent() && e.Node == v.Fields.Node {
			f.add(i, cause)
			f.claim(some{kinds: snapshots, from: e.From, to: e.Node, delivered: true, since: held})
			text := fmt.Sprintf("a snapshot from %v reached it after it had acknowledged that entry", e.From)
			return Diagnosis{Text: text, Damage: f.moment(i)}
		}
	}
	return snapshotAnsweredSince(f, v, held)
}

// snapshotAnsweredSince adds a snapshot that arrived while the node was still saving the entry. The order of its
// replies shows that it finished with the snapshot after the acknowledgement at the event held.
func snapshotAnsweredSince(f *finder, v *Violation, held int) Diagnosis {
	var arrived *recording.Transmission
	for i, t := range f.trafficUpTo(v.at) {
		switch id := v.Fields.Node; {
		case t.Kind == wire.Snapshot && t.To == id && t.Delivered:
			arrived = &f.Traffic[i]
		case t.Kind == wire.SnapshotReply && t.From == id && !t.Delivered && arrived != nil && held >= 0 && t.Event > held:
			f.add(arrived.Event, cause)
			f.claim(some{kinds: []wire.Kind{wire.SnapshotReply}, from: id, to: arrived.From, since: held})
			const format = "a snapshot from %v reached it, which it answered after it had acknowledged that entry"
			return Diagnosis{Text: fmt.Sprintf(format, arrived.From), Damage: f.moment(arrived.Event)}
		}
	}
	return Diagnosis{}
}

// truncatingSnapshot adds the snapshot that a node has installed in the step in which its log got shorter.
func truncatingSnapshot(f *finder, v *Violation) Diagnosis {
	id := v.Fields.Node
	was, now := f.Nodes[id-1].At(v.at-1), f.Nodes[id-1].At(v.at)
	compacted := f.lastChange(id, v.at-1, func(was, is state) bool { return is.Base != was.Base })
	arrival := f.lastEvent(compacted, v.at, func(e *event) bool {
		return e.RPC == raftdef.MsgInstallSnapshot && e.Kind.Sent() && e.Node == id
	})
	if arrival < 0 || now.Base == was.Base || now.LastIndex != now.Base {
		return Diagnosis{}
	}
	f.claim(reported{id})
	f.add(arrival, itself)
	d := because("after a snapshot from %v had reached it, it kept no entry after index %d", f.Events[arrival].From,
		now.Base)
	d.Rule, d.addsRule, d.Damage = failure.RuleDiscardLog, true, f.moment(arrival)
	return d
}

func keepsConflict(v *Violation) bool {
	return v.Fields.Storage.Class == failure.KeptConflict && v.Fields.LibraryBug == "" && len(v.Fields.Events) > 0
}

// keptConflict explains a log that reaches past an accepted snapshot, and ends in an earlier term than that. It blames
// no restart in between, because that has lost no write.
func keptConflict(f *finder, v *Violation) Diagnosis {
	accepted := f.Place(slices.Min(v.Fields.Events))
	f.claim(some{kinds: snapshots, to: v.Fields.Node, delivered: true})
	d := Diagnosis{Headline: v.Fields.Storage.Evidence + " (paper §7)", Rule: failure.RuleDiscardLog}
	d.Damage, d.remedy = f.moment(accepted), failure.KeptConflict.Remedy()
	return d
}
