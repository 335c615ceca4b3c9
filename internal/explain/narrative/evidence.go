package narrative

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/words"
	"raftsim/internal/failure"
	"raftsim/internal/generate/faultmodel"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// journey notes what a message does not show: that it is a duplicate, that its sender has restarted since, or that
// later messages overtook it.
func journey(f *finder, v *Violation) (d Diagnosis) {
	i := f.Place(v.Event)
	if i >= 0 && f.Events[i].Kind == recording.Sync { // what a message asked for may wait for the disk
		i = f.CausedBy(i)
	}
	if i < 0 {
		return d
	}
	e := &f.Events[i]
	if e.Kind == recording.Boot {
		f.restart(i)
		return d
	}
	if misfit(f, i) && v.kind.Rule == "" {
		d.Rule = words.Follows
	}
	sent := f.CausedBy(i)
	if !e.Kind.Sent() || e.From == raftdef.None || sent < 0 {
		return d
	}
	// Only a victory shows that a vote was counted.
	counted := e.Kind == recording.Vote && v.about(failure.Votes) && f.lastChange(e.Node, v.at, wins) >= i
	if counted && e.RPC == raftdef.MsgVoteReply && 0 < e.Term && e.Term < f.Nodes[e.Node-1].At(i-1).Term {
		f.claim(some{kinds: voteReplies, from: e.From, to: e.Node, says: saysYes, delivered: true, since: i})
		f.add(f.lastChange(e.Node, i, func(was, is state) bool { return was.Term < e.Term && is.Term == e.Term }), cause)
		f.add(triggerOf(f.query, sent), cause)
		d.Text = fmt.Sprintf("%v counts a vote from term %d", e.Node, e.Term)
	}
	asked := f.CausedBy(sent)
	if asked >= 0 && isReply(e) && f.Events[sent].From == e.Node && f.restarted(e.Node, asked, i-1) {
		f.claim(rebooted{e.Node, asked, i})
		d.Text = fmt.Sprintf("%v has just received a reply to a request that it sent before restarting", e.Node)
		return d
	}
	overtaken, left := false, max(e.Cause, replyWritten(f.query, i))
	for k := i - 1; k > sent; k-- {
		switch o := &f.Events[k]; {
		case o.Kind == recording.Boot && o.Node == e.From:
			f.restart(k)
			f.note(i, fmt.Sprintf("%v sent this before it restarted", e.From))
			return d
		case o.Node != e.Node || o.From != e.From || !o.Kind.Sent():
		case o.Cause == e.Cause && o.Kind == e.Kind && f.Texts.Text(o.Text) == f.Texts.Text(e.Text):
			f.add(k, cause)
			f.note(i, "this message is a duplicate")
			if counted {
				f.claim(atLeast{2, messages{kinds: ballotReplies, from: e.From, to: e.Node, delivered: true, since: k}})
				d.Text = fmt.Sprintf("the vote from %v is duplicated and counted twice", e.From)
			}
			return d
		case o.Cause > left:
			overtaken = true
		}
	}
	if overtaken {
		f.note(i, fmt.Sprintf("this message was overtaken by later messages from %v", e.From))
	}
	return d
}

// replyWritten returns the ID of the last event in which a decoded reply can have left, or 0 for another message. The
// recorded cause of such a reply is the arrival of its request, which may be much earlier.
func replyWritten(q query, arrival int) uint64 {
	e := &q.Events[arrival]
	var reply *recording.Transmission
	for k, t := range slices.Backward(q.trafficUpTo(arrival)) {
		switch {
		case t.From != e.From || t.To != e.Node || !t.Kind.IsReply():
		case t.Delivered && t.Event == arrival:
			reply = &q.Traffic[k]
		case !t.Delivered && reply != nil && t.Kind == reply.Kind && t.Term == reply.Term && t.Append == reply.Append:
			return q.Events[t.Event].ID
		}
	}
	return 0
}

func isReply(e *event) bool {
	return slices.Contains([]raftdef.MessageKind{
		raftdef.MsgVoteReply, raftdef.MsgPreVoteReply, raftdef.MsgAppendReply, raftdef.MsgInstallReply,
		raftdef.MsgReadIndexReply,
	}, e.RPC)
}

// restart adds a node's start, and the crash before it.
func (f *finder) restart(boot int) {
	f.add(boot, cause)
	f.add(f.lastChange(f.Events[boot].Node, boot-1, stops), cause)
}

// restarted adds a node's last start after one event and up to another, and reports whether there was one.
func (f *finder) restarted(id raftdef.NodeID, after, at int) bool {
	boot := f.lastBoot(id, after, at)
	if boot >= 0 {
		f.restart(boot)
	}
	return boot >= 0
}

// promise adds the reply with which a node granted a leader a lease, and any restart that made it forget the lease.
func promise(f *finder, v *Violation) Diagnosis {
	id, leader := v.Fields.Node, v.Fields.Other
	i := f.lastEvent(-1, v.at, func(e *event) bool { return e.Node == id && e.From == leader && isAppend(e) })
	f.add(i, cause)
	f.note(i, fmt.Sprintf("by replying, %v grants %v a lease", id, leader))
	if i >= 0 && f.restarted(id, i, v.at) {
		f.claim(rebooted{id, i, v.at})
		return because("%v has restarted since then", id)
	}
	return Diagnosis{}
}

// round finds the earlier term whose heartbeat round a node echoes.
func round(f *finder, v *Violation) Diagnosis {
	id, leader, number := v.Fields.Node, v.Fields.Peer, v.Fields.Request
	i := f.lastEvent(-1, v.at, func(e *event) bool {
		return e.Node == id && e.From == leader && e.Number == number && e.Term < v.Fields.Term && isAppend(e)
	})
	if i < 0 {
		return Diagnosis{}
	}
	f.add(i, cause)
	f.restarted(leader, max(f.CausedBy(i), 0), v.at)
	f.claim(some{kinds: appends, from: leader, to: id, delivered: true, since: i})
	text := fmt.Sprintf("%v answers a message that %v sent in term %d with term %d and echoes its round %d, "+
		"which %[2]v may mistake for a current confirmation (dissertation §6.4)",
		id, leader, f.Events[i].Term, v.Fields.Term, number)
	return Diagnosis{Headline: text}
}

// overwrittenRead describes a node that answers a request from the entry that replaced it, or returns "".
func overwrittenRead(f *finder, id raftdef.NodeID, request, at int) string {
	t := &f.Nodes[id-1]
	was, then, now := t.At(request-1), t.At(request), t.At(at)
	i := then.LastIndex
	if then.Event != request || i <= was.LastIndex || now.Commit < i || t.At(at-1).Applied >= i {
		return ""
	}
	if term := t.Term(i, at); term == 0 || term == then.LastTerm {
		return ""
	}
	f.claim(occurred{request, recording.Request}, some{kinds: leading, to: id, delivered: true, since: request})
	client := f.Events[request].Client
	f.note(request, fmt.Sprintf("%v appends the request as entry %d", id, i))
	f.note(at, fmt.Sprintf("the committed entry %d is from term %d, but %v treats it as client %d's request",
		i, t.Term(i, at), id, client))
	return fmt.Sprintf("%v answers client %d as if its request had been committed as entry %d, "+
		"but that entry was overwritten after %[1]v was deposed", id, client, i)
}

// misfit reports whether entries fail the consistency check on arrival, and notes what the receiver has instead.
func misfit(f *finder, i int) bool {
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
	case was.LastIndex == 0 && index > 0:
		f.note(i, fmt.Sprintf("on arrival %v's log is empty and lacks %s", e.Node, words.Entries(1, index)))
	case was.LastIndex < index:
		f.note(i, fmt.Sprintf("on arrival %v's log ends at index %d and lacks %s",
			e.Node, was.LastIndex, words.Entries(was.LastIndex+1, index)))
	case has != 0 && has != term && was.Decoded:
		f.note(i, fmt.Sprintf("%v's messages have shown term %d at index %d", e.Node, has, index))
	case has != 0 && has != term && was.Base < index:
		f.note(i, fmt.Sprintf("on arrival %v has an entry of term %d at index %d", e.Node, has, index))
	default:
		return false
	}
	return true
}

// lease adds the start of a leader's last round that a majority acknowledged, and the clock faults in force.
func lease(f *finder, v *Violation) Diagnosis {
	id := v.Fields.Node
	first := lastAcknowledgedRound(f.query, id, v.at)
	if first < 0 || first == v.at {
		return Diagnosis{}
	}
	f.add(first, cause)
	f.note(first, fmt.Sprintf("here %v begins the last round of messages that a majority acknowledges", id))
	age := fmt.Sprintf("%v began its last majority-acknowledged round %v earlier",
		id, (f.Events[v.at].At - f.Events[first].At).Round(100*time.Microsecond))
	if f.Scenario != nil && f.Scenario.Cluster.Lease > 0 {
		age += fmt.Sprintf(", and the lease is %v", f.Scenario.Cluster.Lease)
	}
	f.note(v.at, age)
	for _, s := range f.Spells {
		if s.Kind == recording.WrongClock && s.Holds(v.at) {
			f.add(s.From, cause)
		}
	}
	return Diagnosis{}
}

// lastAcknowledgedRound returns the event that began the last round of a leader that a majority has acknowledged, or
// -1. Replies are ranked by their rounds, because the one that arrived last may be a slow node's, to an old round.
func lastAcknowledgedRound(q query, leader raftdef.NodeID, at int) int {
	type round struct {
		node  raftdef.NodeID
		began int
	}
	var rounds []round
	term := q.Nodes[leader-1].At(at).Term
	for n := range q.Nodes {
		id := q.Nodes[n].ID
		reply := q.lastEvent(-1, at, func(e *event) bool {
			isReply := e.Kind == recording.Reply || e.Kind == recording.Refusal
			return isReply && e.Node == leader && e.From == id && e.Term == term
		})
		if reply < 0 {
			continue
		}
		began := acknowledgedSend(q, reply)
		if began < 0 {
			return -1
		}
		rounds = append(rounds, round{id, began})
	}
	slices.SortStableFunc(rounds, func(a, b round) int { return cmp.Compare(b.began, a.began) })
	heard := []raftdef.NodeID{leader}
	for _, r := range rounds {
		heard = append(heard, r.node)
		if q.majority(leader, heard, at) {
			return r.began
		}
	}
	return -1
}

// acknowledgedSend returns the event that sent the append which a reply acknowledges, or -1. If appends have rounds,
// that is the first of its round, from which a lease counts. A reply may leave after a sync that an earlier message has
// started, so its causes need not lead to that append.
func acknowledgedSend(q query, reply int) (sent int) {
	r := &q.Events[reply]
	sent = -1
	for i := q.CausedBy(reply); i >= 0; i-- {
		e := &q.Events[i]
		sameLink := e.From == r.Node && e.Node == r.From
		sameRound := e.Term == r.Term && e.Number == r.Number
		if !isAppend(e) || !sameLink || !sameRound {
			continue
		}
		sent = q.CausedBy(i)
		if r.Number == 0 {
			break
		}
	}
	return sent
}

// members finds the entry of a node's wrong or previous configuration, if the node has since deleted or replaced it.
func members(f *finder, v *Violation) Diagnosis {
	t := &f.Nodes[v.Fields.Node-1]
	from := t.At(v.at - 1).ConfigurationIndex
	adopted := f.lastChange(t.ID, v.at-1, func(was, is state) bool { return was.ConfigurationIndex != from })
	overwritten := t.At(v.at).LastIndex < from || t.Term(from, v.at) != t.Term(from, adopted)
	if from <= v.Fields.Index || !overwritten || f.Events[v.at].Kind == recording.Boot {
		return Diagnosis{}
	}
	f.claim(reported{t.ID})
	f.follow(adopted, cause)
	if t.At(v.at).ConfigurationIndex != from {
		return because("entry %d, which held its previous configuration, has been overwritten", from)
	}
	return Diagnosis{Headline: fmt.Sprintf("%v still uses the configuration from the overwritten entry %d: "+
		"the latest configuration in its log is entry %d (dissertation §4.1)", t.ID, from, v.Fields.Index)}
}

// uncounted says why a leader's own copy does not count, if that is the only copy that a majority lacks.
func uncounted(f *finder, v *Violation) Diagnosis {
	const own = "its own copy would complete a majority, but "
	switch now := f.Nodes[v.Fields.Node-1].At(v.at); {
	case f.Nodes[now.ID-1].At(v.at-1).Role == raftdef.Follower, 2*(v.Fields.Count+1) <= v.Fields.Limit:
	case len(v.Fields.Voters) > 0 && !slices.Contains(v.Fields.Voters, now.ID):
		f.claim(fromVerdict{})
		return because(own + "it is not one of those voters")
	case now.Shows == subject.ShowsAll && now.DurableIndex < v.Fields.Index:
		f.claim(reported{now.ID})
		return because(own+"it has synced its log only up to index %d", now.DurableIndex)
	}
	return Diagnosis{}
}

// kept describes a node that carries its vote over from an earlier term.
func kept(f *finder, v *Violation) Diagnosis {
	was := f.Nodes[v.Fields.Node-1].At(v.at - 1)
	if was.Vote != v.Fields.Peer || was.Term >= v.Fields.Term {
		return Diagnosis{}
	}
	f.claim(some{kinds: voteReplies, from: v.Fields.Node, to: v.Fields.Peer, says: saysYes})
	text := fmt.Sprintf("%v carries its vote for %v from term %d over into term %d (paper §5.2)",
		v.Fields.Node, v.Fields.Peer, was.Term, v.Fields.Term)
	return Diagnosis{Headline: text, Rule: words.NewVote}
}

// obeys describes a node that accepts a message from the leader of an earlier term.
func obeys(f *finder, v *Violation) Diagnosis {
	e := &f.Events[v.at]
	if !isAppend(e) || v.Event != e.ID || v.Property == script.NoPanic {
		return Diagnosis{}
	}
	now, is := f.Nodes[e.Node-1].At(v.at-1), "is in"
	if e.Term == 0 || e.Term >= now.Term || !e.Grants && v.Fields.Node != e.Node {
		return Diagnosis{}
	}
	if now.Role == raftdef.Leader {
		is = "leads"
	}
	f.claim(accepted{v.at}, hasRole{now, v.at - 1})
	d := Diagnosis{Rule: words.OlderTerm}
	if v.is(failure.AcksUnverified) {
		d.Text = fmt.Sprintf("it acknowledges the entries up to %d", v.Fields.Index)
	}
	d.Headline = fmt.Sprintf("%v %s term %d but accepts a message from %v, leader of term %d (paper §5.1)",
		e.Node, is, now.Term, e.From, e.Term)
	return d
}

// overwrites describes a leader that sends a different entry because it has just replaced its own.
func overwrites(f *finder, v *Violation) Diagnosis {
	was, now, facts := f.Nodes[v.Fields.Node-1].At(v.at-1), f.Nodes[v.Fields.Node-1].At(v.at), &v.Fields
	if facts.EntryTerm != facts.Term || now.Event != v.at || now.Role != raftdef.Leader || was.LastIndex < facts.Index {
		return Diagnosis{}
	}
	if f.Nodes[now.ID-1].Term(facts.Index, v.at) != facts.EntryTerm { // only the message is wrong
		return Diagnosis{}
	}
	f.claim(hasRole{now, v.at})
	text := v.Fields.Prose("{node}, leader of term {term}, overwrites its own entry {index} of term {other_entry_term} " +
		"(paper §5.3, Leader Append-Only)")
	return Diagnosis{Headline: text, Rule: words.AppendOnly}
}

// misread finds out whether a node had the correct entry before a crash, and read a different one from disk.
func misread(f *finder, v *Violation) Diagnosis {
	e := &f.Events[v.at]
	if e.Kind != recording.Boot {
		return Diagnosis{}
	}
	t := &f.Nodes[e.Node-1]
	was := t.At(f.lastChange(t.ID, v.at-1, func(_, is state) bool { return is.Up }))
	if was.Up && was.LastIndex >= v.Fields.Index && t.Term(v.Fields.Index, was.Event) == v.Fields.EntryTerm {
		f.claim(rebooted{e.Node, was.Event, v.at})
		return because("%v had the correct entry before it crashed and read a different one from disk", e.Node)
	}
	return Diagnosis{}
}

// twice names the client request that took effect twice. It returns a rule if sessions expired in between.
func twice(f *finder, v *Violation) Diagnosis {
	first, last := f.RequestOf(v.Fields.OtherIndex, v.at), f.RequestOf(v.Fields.Index, v.at)
	if max(first, last) < 0 {
		return Diagnosis{}
	}
	e := &f.Events[max(first, last)]
	f.claim(occurred{max(first, last), recording.Request})
	text := fmt.Sprintf("The request of client %d to %s was applied twice: as entry %d and as entry %d (paper §8)",
		e.Client, words.Operation(e.Request.Op, e.Request.Key, e.Request.Value, e.Request.Expect),
		v.Fields.OtherIndex, v.Fields.Index)
	if k := f.lastEvent(first, last, func(e *event) bool { return e.Expires }); first >= 0 && k >= 0 {
		f.add(k, cause)
		return Diagnosis{Headline: text, Text: "sessions had expired in between", Rule: words.Expired}
	}
	return Diagnosis{Headline: text}
}

// unsaved says that entries got lost which a node had counted as saved.
func unsaved(id raftdef.NodeID, was, is *recording.State) string {
	text := id.String() + " has lost " + words.Entries(is.LastIndex+1, was.LastIndex)
	if last := min(was.DurableIndex, was.LastIndex); last > is.LastIndex {
		text += fmt.Sprintf(" after reporting %s as synced", words.Entries(is.LastIndex+1, last))
	}
	return text
}

// saved adds the event in which a node reported an entry as synced that its disk has since lost.
func saved(f *finder, t *recording.Track, i raftdef.Index, boot int) {
	k := f.lastChange(t.ID, boot-1, func(was, is state) bool { return was.DurableIndex < i && i <= is.DurableIndex })
	f.add(k, cause)
	if k >= 0 && f.Events[k].Kind == recording.Sync && f.CausedBy(k) >= 0 && t.At(f.CausedBy(k)).LastIndex < i {
		f.note(k, fmt.Sprintf("this sync began when the log ended at index %d", t.At(f.CausedBy(k)).LastIndex))
	}
}

// clockBeyondBound diagnoses a broken lease in a run in which a clock drifts by more than the leases allow for.
func clockBeyondBound(f *finder, v *Violation) Diagnosis {
	if !strings.Contains(v.Fields.Outside, string(faultmodel.Drift)) {
		return Diagnosis{}
	}
	for _, a := range slices.Backward(f.actionsUpTo(v.at)) {
		if drift := faultmodel.ExcessDrift(&f.Scenario.Cluster, a.Scripted()); drift != "" && len(a.Nodes) > 0 {
			f.add(a.From, itself)
			f.claim(fromVerdict{})
			d := because("outside the fault model, the clock of %s had %s", words.List(a.Nodes), drift)
			d.Rule, d.byScenario = failure.RuleLease, true
			return d
		}
	}
	return Diagnosis{}
}
