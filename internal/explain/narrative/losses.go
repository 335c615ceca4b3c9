package narrative

import (
	"fmt"
	"slices"
	"time"

	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/words"
	"raftsim/internal/failure"
	"raftsim/internal/linux/drive"
	"raftsim/internal/model/script"
	"raftsim/internal/util/printable"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

// This file relates missing state to the changes that power failures undid. A missing sync is named only if such a
// change was made before the acknowledgement that depended on it, and the failure needs the loss.

// lostBefore reports whether a crash between two events undid a change that had been made by a time. id selects a
// node, unless it is [raftdef.None]. Only a halt can be put down to a change on which no acknowledgement rests.
func lostBefore(q query, v *Violation, id raftdef.NodeID, made time.Duration, after, at int) bool {
	for _, p := range q.PowerFailures {
		between := uint64(p.Event) >= q.Events[after].ID && uint64(p.Event) <= q.Events[at].ID
		early := func(l drive.Loss) bool {
			return l.At <= made && (v.Property == script.NoPanic || promised(q, &p, l.At))
		}
		if between && (id == raftdef.None || id == p.Node) && slices.ContainsFunc(p.Lost, early) {
			return !v.LossesIrrelevant && !v.LossesUntested
		}
	}
	return false
}

// promised reports whether a node, between a change and the power failure that undid it, sent anything that must be
// durable first: a vote, a term, an acknowledgement of entries, or an answer to a write. Without messages, it may have.
func promised(q query, p *sim.PowerFailure, made time.Duration) bool {
	sends := func(t recording.Transmission) bool {
		empty := t.Kind == wire.AppendReply && t.Append.Term != 0 && t.Append.End == t.Append.Prev
		idle := empty || t.Kind == wire.HeartbeatReply || t.Kind == wire.PreVote || t.Kind == wire.PreVoteReply
		return t.From == p.Node && !t.Delivered && made <= t.At && t.At <= p.At && (!idle || raisesTerm(q, &t))
	}
	answers := func(e event) bool { return e.Written && e.Answerer() == p.Node && made <= e.At && e.At <= p.At }
	return len(q.Traffic) == 0 || slices.ContainsFunc(q.Traffic, sends) || slices.ContainsFunc(q.Events, answers)
}

// raisesTerm reports whether a message is the first that shows its sender's term.
func raisesTerm(q query, t *recording.Transmission) bool {
	return q.Nodes[t.From-1].At(t.Event).Term > q.Nodes[t.From-1].At(t.Event-1).Term
}

// majorityRestarted reports whether most nodes restarted between two events.
func majorityRestarted(q query, after, at int) bool {
	restarted := 0
	for _, t := range q.Nodes {
		if t.At(after).Up && q.lastBoot(t.ID, after, at) >= 0 {
			restarted++
		}
	}
	return 2*restarted > len(q.Nodes)
}

// lostWrite diagnoses a read that misses a write, after a majority restarted and lost changes that preceded it.
func lostWrite(f *finder, v *Violation) Diagnosis {
	read, known, answer := missedWrite(f.query, v)
	if read == nil || !lostBefore(f.query, v, raftdef.None, f.Events[known].At, known, answer) {
		return Diagnosis{}
	}
	d := Diagnosis{lossesFit: true}
	if majorityRestarted(f.query, known, answer) {
		d.Text = readerRole(f, v).Text
		d.Rule = "a write is acknowledged only once a majority has synced it to disk (paper Figure 2). A majority " +
			"restarted before this read, and a power failure undid changes from before the acknowledgement"
	}
	return d
}

// restartedMajority states the rule if a majority restarted between an operation and a read that does not reflect it.
func restartedMajority(f *finder, v *Violation) Diagnosis {
	if read, known, answer := missedWrite(f.query, v); read == nil || !majorityRestarted(f.query, known, answer) {
		return Diagnosis{}
	}
	return Diagnosis{Rule: "an acknowledged write survives restarts, and a node recovers it before it serves reads " +
		"(paper Figure 2). A majority restarted before this read"}
}

// forgottenState says whether a program that has forgotten a term, a vote or an entry had it in an unsynced file. For a
// program that halts, which is often in recovery, it adds the latest restart.
func forgottenState(f *finder, v *Violation) Diagnosis {
	id, at, shown := v.Fields.Node, v.at, lastPromise(f.query, v, v.at)
	if v.Property == script.NoPanic && len(v.Nodes) == 1 && int(v.Nodes[0]) <= len(f.Nodes) && v.Nodes[0] != raftdef.None {
		if t := &f.Nodes[v.Nodes[0]-1]; len(t.States) > 0 && t.At(at).Shows != subject.ShowsAll {
			f.restarted(t.ID, t.States[0].Event, at)
		}
		d := Diagnosis{lossesFit: lostBefore(f.query, v, v.Nodes[0], f.Events[at].At, 0, at)}
		return blameFile(f, v, v.Nodes[0], d)
	}
	const neverSaved = ", so that state was never saved, has been cleared, or is not read back"
	d := Diagnosis{Rule: failure.RuleDurable, Damage: f.moment(shown)}
	switch {
	case !v.about(failure.Disk):
		return Diagnosis{}
	case !v.kind.Forgets() || shown < 0 || !f.decoded(at):
		return Diagnosis{lossesFit: lostBefore(f.query, v, raftdef.None, f.Events[at].At, 0, at)}
	case v.Code == "entry-forgotten" && snapshotHadNoEffect(f.query, &v.Fields, shown, at):
		d.Text = v.Fields.Prose("even before the restart, it kept accepting a snapshot and rejecting the append after " +
			"entry {index}")
		d.Rule = "in Raft, a follower that installs a snapshot discards a log that conflicts with it, and continues " +
			"from the snapshot (paper Figure 13)"
	case v.Fields.LibraryBug != "": // its evidence rules out the node's files as the cause
	case survivedFileError(f.query, id, shown, at) != nil:
		d.Text, d.Rule = describeFileError(survivedFileError(f.query, id, shown, at))
	case failingDisk(f.query, id, shown) != nil:
		f.add(failingDisk(f.query, id, shown).From, cause)
		d.Text, d.Rule = "it had sent that while its disk was returning errors", ruleDiskErrors
	case v.LostFile != "":
		d = blameFile(f, v, id, d)
	case v.Fields.Storage.Class == failure.AfterFileError:
		d.Text = v.Fields.Storage.Evidence
	case v.Fields.Storage.Class == failure.AfterTornWrite && !v.LossesIrrelevant:
		d.Text, d.remedy = v.Fields.Storage.Evidence, failure.RemedyFor(failure.AfterTornWrite, v.Persister)
		addTear(f, id, shown)
	case lostBefore(f.query, v, id, f.Events[shown].At, shown, at):
		d.lossesFit, d.Rule = true, v.syncRule()
	case !slices.ContainsFunc(f.PowerFailures, func(p sim.PowerFailure) bool {
		return p.Node == id && f.Events[shown].ID <= uint64(p.Event) && uint64(p.Event) <= f.Events[at].ID
	}):
		d.Text = "the restart lost nothing that it had written to its files" + neverSaved
	case v.LossesIrrelevant:
		d.Text = "that also happens if the restart loses no write" + neverSaved
	}
	if d.Text != "" && v.Code == "two-votes-across-restart" {
		d.Headline = v.Fields.Prose("{node} votes for {peer} in term {term}, and after a restart for {other} too " +
			"(paper Figure 2)")
	}
	f.claim(rebooted{id, shown, at})
	f.follow(shown, itself)
	f.restarted(id, shown, at)
	return d
}

// syncRule returns the rule for a message that has left before a write was durable.
func (v *Violation) syncRule() string {
	if v.Persister {
		return failure.RuleDurable
	}
	return failure.RuleSyncFirst
}

// blameFile names the lost changes of v.LostFile, if that is set, and their remedy.
func blameFile(f *finder, v *Violation, id raftdef.NodeID, d Diagnosis) Diagnosis {
	s := &v.Fields.Storage
	for _, p := range f.PowerFailures {
		lost := slices.DeleteFunc(slices.Clone(p.Lost), func(l drive.Loss) bool { return l.Path != v.LostFile })
		if p.Node != id || uint64(p.Event) < s.Crash || v.LostFile == "" || len(lost) == 0 {
			continue
		}
		f.add(f.PlaceOfCrash(&p), fault)
		for _, text := range describeLosses(lost) {
			d.lost = append(d.lost, fmt.Sprintf("at %s, %v lost %s", words.Duration(p.At), id, text))
		}
		change, class := lost[len(lost)-1], failure.NotRecovered // lost data comes after lost names
		early := slices.DeleteFunc(lost, func(l drive.Loss) bool { return l.At > s.MessageAt })
		if len(early) > 0 {
			change, class = early[len(early)-1], failure.UnsyncedName
			d.lossesFit, d.Rule = true, v.syncRule()
		}
		if len(early) > 0 && change.OnData() || change.Replacing {
			class = failure.UnsyncedData
		} else if v.Property == script.NoPanic && change.Torn > 0 && change.Offset > 0 {
			class = failure.AfterTornWrite
		}
		f.claim(rebooted{id, f.PlaceOfCrash(&p), v.at})
		d.Text = "a power failure had undone " + printable.Text(change.String())
		if v.Persister { // its writes are synchronous, so only one in progress can be lost
			d.Text = "it had crashed before a call of the persister returned"
		}
		d.remedy = failure.RemedyFor(class, v.Persister)
		break
	}
	return d
}

// addTear adds a node's last power failure before an event that has lost a write, and the start after it.
func addTear(f *finder, id raftdef.NodeID, before int) {
	for _, p := range slices.Backward(f.PowerFailures) {
		if crash := f.PlaceOfCrash(&p); p.Node == id && crash < before && slices.ContainsFunc(p.Lost, drive.Loss.OnData) {
			f.add(crash, itself)
			f.restarted(id, crash, before)
			return
		}
	}
}

// snapshotHadNoEffect reports whether a node, between two events and before its restart, installed a snapshot without a
// disk error, rejected the append after the lost entry, and accepted no append since. Neither the restart nor an error
// at another time then explains the loss. An installation is taken to last from the reply to the one before.
func snapshotHadNoEffect(q query, lost *failure.Fields, shown, at int) (found bool) {
	id, boot := lost.Node, q.lastBoot(lost.Node, shown, at)
	previous, clean := -1, false
	for _, t := range q.Traffic {
		switch {
		case t.From != id || t.Delivered || t.Error != "" || t.Event < shown || t.Event >= boot:
		case t.Kind == wire.SnapshotReply && !t.Rejected:
			during := func(e sim.FileError) bool {
				return e.Node == id && q.Events[previous].ID <= uint64(e.Event) && uint64(e.Event) <= q.Events[t.Event].ID
			}
			clean = previous >= 0 && !slices.ContainsFunc(q.FileErrors, during) && failingDisk(q, id, t.Event) == nil
			previous = t.Event
		case t.Kind == wire.AppendReply && !t.Rejected:
			found, clean = false, false
		case t.Kind == wire.AppendReply && t.Append.Term == t.Term && t.Append.Prev == lost.Index:
			found = found || clean && q.lastBoot(id, previous, t.Event) < 0
		}
	}
	return found
}

const ruleDiskErrors = "in Raft, a node that cannot save its state must not act on it. After a failed write or sync " +
	"it should exit; a panic in a request handler does not end the process"

// failingDisk returns the disk fault that was making a node's writes or syncs fail at an event, or nil.
func failingDisk(q query, id raftdef.NodeID, at int) *recording.Spell {
	for i := range q.Spells {
		if s := &q.Spells[i]; s.Errors && s.Node == id && s.Holds(at) {
			return s
		}
	}
	return nil
}

// lastPromise returns the last of a violation's events that took place on its node before a restart, or -1.
func lastPromise(q query, v *Violation, at int) int {
	id, promised := v.Fields.Node, -1
	for _, cited := range v.Fields.Events {
		i := q.Place(cited)
		if i >= 0 && q.Events[i].Node == id && q.Events[i].Kind != recording.Crash && q.lastBoot(id, i, at) >= 0 {
			promised = max(promised, i)
		}
	}
	return promised
}

// unappendedEntry diagnoses the acknowledgement of an entry that no sync could have saved.
func unappendedEntry(f *finder, v *Violation) Diagnosis {
	now := f.Nodes[v.Fields.Node-1].At(v.at)
	if now.Shows != subject.ShowsAll || now.LastIndex >= v.Fields.Index {
		return Diagnosis{}
	}
	f.claim(reported{now.ID})
	d := because("it has not written that entry at all: with unsynced entries, its log ends at index %d", now.LastIndex)
	d.Rule = failure.RuleAckMatching
	return d
}

// restartedVoter adds the second reason for a vote against an acknowledged entry, unless the voter has shown since its
// restart that its log is still as long.
func restartedVoter(f *finder, v *Violation) Diagnosis {
	id := v.Fields.Node
	boot := f.lastBoot(id, -1, v.at)
	showsLog := func(t recording.Transmission) bool {
		accepts := t.Kind == wire.AppendReply && succeeds(t) && max(t.Match, t.Append.End) >= v.Fields.Index
		return t.From == id && t.Event >= boot && !t.Delivered && accepts
	}
	if boot < 0 || v.Fields.LibraryBug != "" || slices.ContainsFunc(f.trafficUpTo(v.at), showsLog) {
		return Diagnosis{}
	}
	f.claim(rebooted{id, boot - 1, v.at})
	d := because("either it has lost that entry, or its vote disregards it")
	d.Rule, d.addsRule = failure.RuleDurable, true
	return d
}
