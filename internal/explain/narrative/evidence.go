package narrative

import (
	"fmt"
	"slices"
	"time"

	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/words"
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/raft"
	"raftsim/scenarios/subject"
)

// findings adds the evidence that is specific to a violation's kind. It returns a more exact summary and the broken
// rule, or "" for either.
func (f *finder) findings(v *Violation, at int) (summary, right string) {
	switch fields := &v.Fields; v.kind {
	case failure.CampaignDuringLease, failure.VoteDuringLease:
		f.promise(fields.Node, fields.Other, at)
	case failure.ElectedTwice:
		f.reelection(fields, at)
	case failure.LeaseReadDeposed, failure.LeaseReadUngranted:
		f.lease(fields.Node, at)
	case failure.CommittedByMinority, failure.CommittedByOneSide, failure.CommitsByMinority, failure.CommitsByOneSide:
		f.uncounted(fields, at)
	case failure.EntriesDiffer:
		f.misread(fields, at)
	case failure.ConfirmsUnsentRound:
		return f.round(fields, at), ""
	case failure.SendsOtherEntry:
		if text := f.overwrites(fields, at); text != "" {
			return text, words.AppendOnly
		}
	case failure.VoteUnrequested:
		if text := f.kept(fields, at); text != "" {
			summary, right = text, words.NewVote
		}
	case failure.AppliedTwice:
		summary, right = f.twice(fields, at)
	case failure.ConfigOutdated, failure.ConfigNotInLog:
		summary = f.members(fields, at)
	}
	if text := f.obeys(v, at); text != "" {
		return text, words.OlderTerm
	}
	return summary, right
}

// journey says of a message what does not show in it: that it arrives a second time, that its sender has restarted since, or that later ones were
// faster. Each of these is why a Raft has to look at more than what a message says.
func (f *finder) journey(i int) (right string) {
	e := &f.Events[i]
	if e.Kind == recording.Sync { // what a message asked for may wait for the disk
		if i = f.CausedBy(i); i < 0 {
			return ""
		}
		e = &f.Events[i]
	}
	if e.Kind == recording.Boot {
		f.restart(i)
		return ""
	}
	if f.misfit(i) {
		right = words.Follows
	}
	sent := f.CausedBy(i)
	if !e.Kind.Sent() || e.From == raft.None || sent < 0 {
		return right
	}
	if term := f.late(i); term != 0 {
		f.because = fmt.Sprintf("%v counts a vote from term %d", e.Node, term)
	}
	// An answer is to a question, which may be one of an earlier life.
	if asked := f.CausedBy(sent); asked >= 0 && f.Events[sent].From == e.Node && f.restarted(e.Node, asked, i-1) {
		f.because = fmt.Sprintf("%v accepts a reply to a request that it sent before restarting", e.Node)
		return right
	}
	overtaken := false
	for k := i - 1; k > sent; k-- {
		switch o := &f.Events[k]; {
		case o.Kind == recording.Boot && o.Node == e.From:
			f.restart(k)
			f.note(i, fmt.Sprintf("%v sent this before it restarted", e.From))
			return right
		case o.Node != e.Node || o.From != e.From || !o.Kind.Sent():
		case o.Cause == e.Cause && o.Kind == e.Kind && f.Texts.Text(o.Text) == f.Texts.Text(e.Text):
			f.add(k, cause)
			if f.note(i, "this message is a duplicate"); e.Kind == recording.Vote {
				f.because = fmt.Sprintf("the vote from %v is duplicated and counted twice", e.From)
			}
			return right
		case o.Cause > e.Cause:
			overtaken = true
		}
	}
	if overtaken {
		f.note(i, fmt.Sprintf("this message was overtaken by later messages from %v", e.From))
	}
	return right
}

// late returns the term of a vote that arrives when its candidate is in a later term, and 0 for any other event.
func (f *finder) late(i int) raft.Term {
	e := &f.Events[i]
	if e.Kind == recording.Vote && e.RPC == raft.MsgVoteReply && e.Term < f.Nodes[e.Node-1].At(i-1).Term {
		return e.Term
	}
	return 0
}

// restart has a node's start told, and when it went down before.
func (f *finder) restart(boot int) {
	f.add(boot, cause)
	t := &f.Nodes[f.Events[boot].Node-1]
	for k := f.last(t, boot-1); k >= 0; k-- {
		if t.Before(k).Up && !t.States[k].Up {
			f.add(t.States[k].Event, cause)
			return
		}
	}
}

// restarted has told the last start of a node after one event and up to another, and returns whether there was any.
func (f *finder) restarted(id raft.NodeID, after, at int) bool {
	for i := at; i > after; i-- {
		if e := &f.Events[i]; e.Kind == recording.Boot && e.Node == id {
			f.restart(i)
			return true
		}
	}
	return false
}

// promise adds the reply with which a node granted a leader a lease, and any restart that made it forget the lease.
func (f *finder) promise(id, leader raft.NodeID, at int) {
	for i := at; i >= 0; i-- {
		if e := &f.Events[i]; e.Node == id && e.From == leader && (e.Kind == recording.Heartbeat || e.Kind == recording.Entries) {
			f.add(i, cause)
			f.note(i, fmt.Sprintf("by replying, %v grants %v a lease", id, leader))
			if f.restarted(id, i, at) {
				f.because = fmt.Sprintf("%v has restarted since then and forgotten the lease", id)
			}
			return
		}
	}
}

// round finds the earlier term whose heartbeat round a node echoes.
func (f *finder) round(v *failure.Fields, at int) string {
	id, leader, number := v.Node, v.Peer, v.Request
	for i := at; i >= 0; i-- {
		e := &f.Events[i]
		if e.Node != id || e.From != leader || e.Number != number || e.Kind != recording.Heartbeat && e.Kind != recording.Entries {
			continue
		}
		f.add(i, cause)
		then := raft.Term(0)
		if sent := f.CausedBy(i); sent >= 0 {
			then = f.Nodes[leader-1].At(sent).Term
		}
		f.restarted(leader, max(f.CausedBy(i), 0), at)
		return fmt.Sprintf("%v answers a message that %v sent in term %d with term %d and echoes its round %d, "+
			"which %[2]v may mistake for a current confirmation (dissertation §6.4)",
			id, leader, then, v.Term, number)
	}
	return ""
}

// replaced has told of a client whose request a node took as an entry of its log that has become another one, and is now answered with that. It says
// so in a sentence, "" where that is not what happened.
func (f *finder) replaced(id raft.NodeID, request, at int) string {
	t := &f.Nodes[id-1]
	was, then, now := t.At(request-1), t.At(request), t.At(at)
	i := then.LastIndex
	if then.Event != request || i <= was.LastIndex || now.Commit < i {
		return ""
	}
	if term := t.Term(i, at); term == 0 || term == then.LastTerm {
		return ""
	}
	client := f.Events[request].Client
	f.note(request, fmt.Sprintf("%v appends the request as entry %d", id, i))
	f.note(at, fmt.Sprintf("the committed entry %d is from term %d, but %v treats it as client %d's request",
		i, t.Term(i, at), id, client))
	return fmt.Sprintf("%v answers client %d as if its request had been committed as entry %d, "+
		"but that entry was overwritten after %[1]v was deposed", id, client, i)
}

// misfit reports whether entries fail the consistency check on arrival, and notes what the receiver has instead.
func (f *finder) misfit(i int) bool {
	e := &f.Events[i]
	index, term := e.PrevIndex, e.PrevTerm
	if e.Kind != recording.Entries || index == 0 || int(e.Node) > len(f.Nodes) {
		return false
	}
	t := &f.Nodes[e.Node-1]
	was := t.At(i - 1)
	switch has := t.Term(index, i-1); {
	case was.Decoded && was.LastIndex < index: // a deposed leader may hold entries that it never sent
		f.note(i, fmt.Sprintf("%v's messages show its log only up to index %d, not entry %d of term %d",
			e.Node, was.LastIndex, index, term))
		if led := f.lastLed(t, term, i); led != 0 {
			f.note(i, fmt.Sprintf("as leader of term %d it may have appended an entry of its own at that index", led))
		}
	case was.LastIndex == 0 && index > 0:
		f.note(i, fmt.Sprintf("on arrival %v's log is empty and lacks %s", e.Node, words.Entries(1, index)))
	case was.LastIndex < index:
		f.note(i, fmt.Sprintf("on arrival %v's log ends at index %d and lacks %s",
			e.Node, was.LastIndex, words.Entries(was.LastIndex+1, index)))
	case has != 0 && has != term && was.Base < index:
		f.note(i, fmt.Sprintf("on arrival %v has an entry of term %d at index %d", e.Node, has, index))
	default:
		return false
	}
	return true
}

// lease adds the last message of a leader that a majority acknowledged, and the clock faults in force.
func (f *finder) lease(id raft.NodeID, at int) {
	asked := map[raft.NodeID]bool{} // whose last answer was found
	first, there := at, 0           // first is when the leader asked the earliest of these
	for n := range f.Nodes {
		if f.Nodes[n].At(at).Event >= 0 {
			there++
		}
	}
	for i := at; i >= 0 && len(asked) < there/2; i-- {
		e := &f.Events[i]
		if e.Node != id || e.From == raft.None || e.Kind != recording.Reply && e.Kind != recording.Refusal {
			continue
		}
		if asked[e.From] {
			continue
		}
		sent := i // through what it answers, which may have waited for the disk
		for range 4 {
			if k := f.CausedBy(sent); k >= 0 && f.Events[sent].Node != id || sent == i && k >= 0 {
				sent = k
			}
		}
		asked[e.From], first = true, min(first, sent)
	}
	if len(asked) < there/2 || first == at {
		return
	}
	f.add(first, cause)
	f.note(first, fmt.Sprintf("this is %v's last message that a majority acknowledges", id))
	f.note(at, fmt.Sprintf("%v sent its last majority-acknowledged message %v earlier",
		id, (f.Events[at].At-f.Events[first].At).Round(100*time.Microsecond)))
	for n := range f.Nodes {
		f.clocks(f.Nodes[n].ID, at)
	}
}

// clocks has told what is wrong with a node's clock at an event.
func (f *finder) clocks(id raft.NodeID, at int) {
	for i := range f.Spells {
		if s := &f.Spells[i]; s.Node == id && s.Kind == recording.WrongClock && s.Holds(at) {
			f.add(s.From, cause)
		}
	}
}

// members finds the overwritten entry whose configuration a node still uses.
func (f *finder) members(v *failure.Fields, at int) string {
	t, index := &f.Nodes[v.Node-1], v.Index
	from := t.At(at).ConfigurationIndex
	if from <= index {
		from = t.At(at - 1).ConfigurationIndex
	}
	if from <= index {
		return ""
	}
	for k := f.last(t, at); k >= 0; k-- {
		if was := t.Before(k); was.LastIndex < from && from <= t.States[k].LastIndex {
			f.follow(t.States[k].Event, cause)
			break
		}
	}
	return fmt.Sprintf("%v still uses the configuration from the overwritten entry %d: "+
		"the latest configuration in its log is entry %d (dissertation §4.1)", t.ID, from, index)
}

// uncounted finds out whether a leader counts a copy of its own that does not count.
func (f *finder) uncounted(v *failure.Fields, at int) {
	if now := f.Nodes[v.Node-1].At(at); now.Shows == subject.ShowsAll && now.DurableIndex < v.Index {
		f.because = fmt.Sprintf("%v counts itself, but has synced its log only up to index %d", now.ID, now.DurableIndex)
	} else if len(v.Voters) > 0 && !slices.Contains(v.Voters, v.Node) {
		f.because = fmt.Sprintf("%v counts itself although it is no longer a voter", now.ID)
	}
}

// kept describes a node that carries its vote over from an earlier term, or returns "".
func (f *finder) kept(v *failure.Fields, at int) string {
	was := f.Nodes[v.Node-1].At(at - 1)
	if was.Vote != v.Peer || was.Term >= v.Term {
		return ""
	}
	return fmt.Sprintf("%v carries its vote for %v from term %d over into term %d (paper §5.2)",
		v.Node, v.Peer, was.Term, v.Term)
}

// obeys describes a node that accepts a message from the leader of an earlier term, or returns "".
func (f *finder) obeys(v *Violation, at int) string {
	e := &f.Events[at]
	if e.Kind != recording.Entries && e.Kind != recording.Heartbeat || v.Event != e.ID || v.Property == script.NoPanic {
		return ""
	}
	now, is := f.Nodes[e.Node-1].At(at-1), "is in"
	if e.Term == 0 || e.Term >= now.Term {
		return ""
	}
	if now.Role == raft.Leader {
		is = "leads"
	}
	if v.is(failure.AcksUnverified) {
		f.because = fmt.Sprintf("it acknowledges the entries up to %d", v.Fields.Index)
	}
	return fmt.Sprintf("%v %s term %d but accepts a message from %v, leader of term %d (paper §5.1)",
		e.Node, is, now.Term, e.From, e.Term)
}

// overwrites describes a leader that sends a different entry because it has just replaced its own, or returns "".
func (f *finder) overwrites(v *failure.Fields, at int) string {
	was, now := f.Nodes[v.Node-1].At(at-1), f.Nodes[v.Node-1].At(at)
	if v.EntryTerm != v.Term || now.Event != at || now.Role != raft.Leader || was.LastIndex < v.Index {
		return ""
	}
	return v.Prose("{node}, leader of term {term}, overwrites its own entry {index} of term {other_entry_term} " +
		"(paper §5.3, Leader Append-Only)")
}

// misread finds out whether a node had the correct entry before a crash, and read a different one from disk.
func (f *finder) misread(v *failure.Fields, at int) {
	e := &f.Events[at]
	if e.Kind != recording.Boot {
		return
	}
	t := &f.Nodes[e.Node-1]
	for _, was := range slices.Backward(t.States) {
		if was.Event < at && was.Up {
			if was.LastIndex >= v.Index && t.Term(v.Index, was.Event) == v.EntryTerm {
				f.because = fmt.Sprintf("%v had the correct entry before it crashed and read a different one from disk", e.Node)
			}
			return
		}
	}
}

// twice names the client request that took effect twice. It returns a rule if sessions expired in between.
func (f *finder) twice(v *failure.Fields, at int) (summary, right string) {
	first, last := f.RequestOf(v.OtherIndex, at), f.RequestOf(v.Index, at)
	if max(first, last) < 0 {
		return "", ""
	}
	e := &f.Events[max(first, last)]
	summary = fmt.Sprintf("The request of client %d to %s was applied twice: as entry %d and as entry %d (paper §8)",
		e.Client, words.Operation(e.Request.Op, e.Request.Key, e.Request.Value, e.Request.Expect), v.OtherIndex, v.Index)
	for k := last; k > first && first >= 0; k-- {
		if f.Events[k].Expires {
			f.add(k, cause)
			f.because = "sessions had expired in between"
			return summary, words.Expired
		}
	}
	return summary, ""
}

// unsaved says that entries got lost which a node had counted as saved.
func unsaved(id raft.NodeID, was, is *recording.State) string {
	text := id.String() + " has lost " + words.Entries(is.LastIndex+1, was.LastIndex)
	if last := min(was.DurableIndex, was.LastIndex); last > is.LastIndex {
		text += fmt.Sprintf(" after reporting %s as synced", words.Entries(is.LastIndex+1, last))
	}
	return text
}

// saved has told when a node counted an entry as saved that its disk has lost, and when the write began that was to save it.
func (f *finder) saved(t *recording.Track, i raft.Index, before int) {
	for k := before - 1; k >= 0; k-- {
		was, is := t.Before(k), &t.States[k]
		if was.DurableIndex >= i || is.DurableIndex < i {
			continue
		}
		f.add(is.Event, cause)
		if began := f.CausedBy(is.Event); f.Events[is.Event].Kind == recording.Sync && began >= 0 && t.At(began).LastIndex < i {
			f.note(is.Event, fmt.Sprintf("this sync began when the log ended at index %d", t.At(began).LastIndex))
		}
		return
	}
}
