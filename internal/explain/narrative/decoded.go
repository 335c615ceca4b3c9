package narrative

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/words"
	"raftsim/internal/failure"
	"raftsim/raft"
	"raftsim/scenarios/subject"
)

// This file finds causes for nodes whose state shows only in their messages. Such a node reacts to a message in a later
// event, so the message is not among the recorded causes of the reaction.

// unearnedLeadership adds what else a node had when it led a term without a majority: no election at all, a vote of an
// earlier term, or one vote several times.
func (f *finder) unearnedLeadership(id raft.NodeID, term raft.Term, at int) {
	t := &f.Nodes[id-1]
	if !t.At(at).Decoded || f.ledWithoutAsking(id, term, at) {
		return
	}
	stood := f.stood(id, term, at)
	// A vote that arrives shortly before the campaign shows may have waited for it inside the node.
	previous := stood - 1
	for previous > 0 && t.At(previous-1).Term == t.At(stood-1).Term {
		previous--
	}
	copies := map[raft.NodeID]int{}
	for i := max(previous, 0); i <= at; i++ {
		e := &f.Events[i]
		switch {
		case e.Kind != recording.Vote || e.RPC != raft.MsgVoteReply || e.Node != id:
		case e.Term == term:
			copies[e.From]++
			if n := copies[e.From]; n > 1 {
				f.add(i, cause)
				f.because = fmt.Sprintf("it had received %v's vote %d times", e.From, n)
			}
		case e.Term < term && (i >= stood || f.lastLed(t, term, at) < e.Term):
			f.add(i, cause)
			f.because = fmt.Sprintf("it had also received %v's vote from term %d", e.From, e.Term)
		}
	}
}

// ledWithoutAsking reports whether a node acts as the leader of a term without a visible candidacy, and notes it.
func (f *finder) ledWithoutAsking(id raft.NodeID, term raft.Term, at int) bool {
	t := &f.Nodes[id-1]
	if !t.At(at).Decoded || f.stood(id, term, at) >= 0 {
		return false
	}
	f.because = fmt.Sprintf("%v had sent no RequestVote in that term", id)
	if t.At(at).Vote == id { // the request left in the same event
		f.because = fmt.Sprintf("%v did not wait for any vote", id)
	}
	if led := f.lastLed(t, term, at); led != 0 {
		f.because += fmt.Sprintf(", and last led term %d", led)
	}
	return true
}

// formerLeader states the rule if a node that has led before acts as the leader of a term without a campaign.
func (f *finder) formerLeader(id raft.NodeID, term raft.Term, x *Explanation, at int) {
	t := &f.Nodes[id-1]
	if now := t.At(at); now.Decoded && now.Vote != id && f.stood(id, term, at) < 0 && f.lastLed(t, term, at) != 0 {
		x.Rule = failure.RuleAdoptTerm
	}
}

// rareElections describes a stall in which elections are much further apart than the election timeout, or returns "".
// The outcome of each then explains little.
func (f *finder) rareElections(timeout time.Duration, since, at int) string {
	const timeoutsPerElection = 30
	elections, stall := f.elections(since, at), f.Events[at].At-f.Events[max(since, 0)].At
	n := len(elections)
	if n == 0 || timeout == 0 || !f.Nodes[0].At(at).Decoded || stall/time.Duration(n) < timeoutsPerElection*timeout {
		return ""
	}
	last := &elections[n-1]
	for _, c := range last.candidates {
		f.follow(c.Event, cause)
	}
	if id := f.repeatsRequest(last.term, since, at); id != raft.None {
		return fmt.Sprintf("%v keeps asking for votes in term %d instead of starting a new term", id, last.term)
	}
	return fmt.Sprintf("only %s began in %s, although the election timeout starts at %s",
		words.Count(n, "election"), words.Duration(stall), words.Duration(timeout))
}

// repeatsRequest returns a candidate that has asked one voter many times in a term, or [raft.None].
func (f *finder) repeatsRequest(term raft.Term, since, at int) raft.NodeID {
	const many = 10
	requests := map[[2]raft.NodeID]int{}
	for i := since + 1; i <= at; i++ {
		if e := &f.Events[i]; e.Kind == recording.AskVote && e.RPC == raft.MsgRequestVote && e.Term == term {
			link := [2]raft.NodeID{e.From, e.Node}
			if requests[link]++; requests[link] == many {
				return e.From
			}
		}
	}
	return raft.None
}

// lastRestart adds a program's latest restart, if it has had one. A program that halts often does so in recovery.
func (f *finder) lastRestart(id raft.NodeID, at int) {
	t := &f.Nodes[id-1]
	if len(t.States) > 0 && t.At(at).Shows != subject.ShowsAll {
		f.restarted(id, t.States[0].Event, at)
	}
}

// betweenVotes adds what can make a node vote twice in a term: candidates with the same ID, or an append between the
// votes. Implementations often clear their vote whenever they become a follower.
func (f *finder) betweenVotes(v *failure.Fields, at int) {
	id, term, t := v.Node, v.Term, &f.Nodes[v.Node-1]
	if shared := f.sharedID(v.Peer, v.Other, term); shared != "" {
		f.because = fmt.Sprintf("both sent the candidate ID %.40q", shared)
		return
	}
	if v.Other == id {
		return
	}
	for i := range at {
		e := &f.Events[i]
		if e.Node != id || e.RPC != raft.MsgAppendEntries || e.Term != term || !e.Kind.Sent() {
			continue
		}
		if s := t.At(i); s.Decoded && s.Term == term && s.Vote != raft.None {
			f.add(i, cause)
			f.note(i, fmt.Sprintf("this append reaches %v between its two votes", id))
			return
		}
	}
}

// passiveRejecters describes the nodes that keep rejecting candidates but never campaign themselves, or returns "".
// Their messages do not show why: a deposed leader may hold entries that it never sent.
func (f *finder) passiveRejecters(connected []raft.NodeID, since, at int) string {
	rejections := map[raft.NodeID]int{}
	for i := since + 1; i <= at; i++ {
		if e := &f.Events[i]; e.Kind == recording.NoVote {
			rejections[e.From]++
		}
	}
	var clauses []string
	for _, id := range connected {
		t := &f.Nodes[id-1]
		if now := t.At(at); now.Decoded && rejections[id] >= often && !f.campaigned(id, since, at) {
			name := id.String()
			if led := f.lastLed(t, now.Term, at); led != 0 {
				name += fmt.Sprintf(", the former leader of term %d,", led)
			}
			clauses = append(clauses,
				fmt.Sprintf("%s rejected %d vote requests but never campaigned", name, rejections[id]))
		}
	}
	return strings.Join(clauses, ", and ")
}

// lastLed returns the latest term below limit that a node has led up to an event, or 0.
func (f *finder) lastLed(t *recording.Track, limit raft.Term, at int) raft.Term {
	for _, s := range slices.Backward(t.States[:f.last(t, at)+1]) {
		if s.Role == raft.Leader && s.Term < limit {
			return s.Term
		}
	}
	return 0
}

// answeredAfterOverwrite describes a node that took a request as leader and answered it only after it had accepted
// entries of a later term, or returns "". what names the request.
func (f *finder) answeredAfterOverwrite(answer int, what string) string {
	e := &f.Events[answer]
	if e.Kind != recording.Answer || e.From == raft.None {
		return ""
	}
	asked := f.asked(answer)
	if asked < 0 {
		return ""
	}
	then, now := f.Nodes[e.From-1].At(asked), f.Nodes[e.From-1].At(answer)
	if !now.Decoded || then.Role != raft.Leader || now.Role == raft.Leader || now.LastTerm <= then.Term {
		return ""
	}
	return fmt.Sprintf("%v took the %s as leader of term %d and answered after it had accepted entries of term %d",
		e.From, what, then.Term, now.LastTerm)
}
