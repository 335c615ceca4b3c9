package narrative

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/words"
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/raft"
)

// This file finds the reasons, other than split votes, why campaigns produce no lasting leader.

// decoded reports whether the nodes' state comes from their messages.
func (f *finder) decoded(at int) bool {
	return slices.ContainsFunc(f.Nodes, func(t recording.Track) bool { return t.At(at).Decoded })
}

// leaderships returns the states in which nodes became leaders, after one event and up to another, in order.
func (f *finder) leaderships(since, at int) []recording.State {
	var all []recording.State
	for n := range f.Nodes {
		t := &f.Nodes[n]
		for k := f.last(t, at); k >= 0 && t.States[k].Event > since; k-- {
			if was, is := t.Before(k), t.States[k]; is.Role == raft.Leader && (was.Role != is.Role || was.Term != is.Term) {
				all = append(all, is)
			}
		}
	}
	slices.SortStableFunc(all, func(a, b recording.State) int { return a.Event - b.Event })
	return all
}

// unstableLeaders diagnoses a healthy cluster that keeps electing leaders and losing them. Whatever happens in the
// elections between them is not why it is stuck.
func (f *finder) unstableLeaders(v *Violation, since, at int) diagnosis {
	if v.Property != script.Progress {
		return diagnosis{}
	}
	if v.Fields.From > 0 {
		since = f.until(v.Fields.From, at)
	}
	lost := f.leaderships(since, at)
	if leader := f.leader(at); leader != raft.None && len(lost) > 0 && f.followed(leader, at) {
		lost = lost[:len(lost)-1]
	}
	if len(lost) < often || !f.ongoing(lost[0].Event, lost[len(lost)-1].Event, at) {
		return diagnosis{}
	}
	last := &lost[len(lost)-1]
	f.elected(last.ID, last.Event, cause)
	d := diagnosis{cause: NoWinner}
	silent, hasty := f.endings(lost, v.Patience, at)
	switch {
	case 2*silent > len(lost):
		d.why = fmt.Sprintf("%d leaders stepped down or fell silent before any other node campaigned", silent)
	case 2*hasty > len(lost):
		d.why = fmt.Sprintf("%d leaders were deposed by followers that had just heard from them", hasty)
		d.rule = failure.RuleResetTimer
	default:
		d.why = fmt.Sprintf("%d leaders lost their terms", len(lost))
	}
	d.why += fmt.Sprintf(" (the last leader was %v, in term %d)", last.ID, last.Term)
	if text := f.rejecter(lost[0].Event, at); text != "" {
		d.why += ", while " + text
	}
	return d
}

// endings counts the leaders that had stopped sending before the next campaign began, and those whose challenger had
// heard from them less than an election timeout before.
func (f *finder) endings(leaders []recording.State, timeout time.Duration, at int) (silent, hasty int) {
	traffic := f.trafficUpTo(at)
	for _, l := range leaders {
		sent, heard := time.Duration(0), map[raft.NodeID]time.Duration{}
		for i := len(f.trafficUpTo(l.Event - 1)); i < len(traffic); i++ {
			t := &traffic[i]
			if own := t.Kind.FromLeader() && t.From == l.ID && t.Term == l.Term; own && t.Delivered {
				heard[t.To] = t.At
			} else if own {
				sent = t.At
			}
			if t.Kind != wire.Vote || t.Term <= l.Term {
				continue
			}
			if t.From == l.ID || t.At-sent > timeout*3/4 {
				silent++
			} else if last, ok := heard[t.From]; ok && t.At-last < timeout/2 {
				hasty++
			}
			break
		}
	}
	return silent, hasty
}

// rejecter describes a node that has rejected many appends and accepted none between two events, or returns "".
func (f *finder) rejecter(since, at int) string {
	rejected, accepted := map[raft.NodeID]int{}, map[raft.NodeID]bool{}
	for i := since + 1; i <= at; i++ {
		switch e := &f.Events[i]; e.Kind {
		case recording.Refusal:
			rejected[e.From]++
		case recording.Reply:
			accepted[e.From] = true
		}
	}
	for n := range f.Nodes {
		if id := f.Nodes[n].ID; rejected[id] > few && !accepted[id] {
			return fmt.Sprintf("%v rejected %d appends and accepted none", id, rejected[id])
		}
	}
	return ""
}

// votesReceived returns the events in which votes for its term reached a candidate, the first from each voter.
func (f *finder) votesReceived(c *recording.State, at int) (events []int, voters []raft.NodeID) {
	voters = []raft.NodeID{c.ID}
	for i := c.Event + 1; i <= at && f.Nodes[c.ID-1].At(i).Term == c.Term; i++ {
		e := &f.Events[i]
		granted := e.Kind == recording.Vote && e.RPC == raft.MsgVoteReply && e.Node == c.ID && e.Term == c.Term
		if granted && !slices.Contains(voters, e.From) {
			events, voters = append(events, i), append(voters, e.From)
		}
	}
	slices.Sort(voters)
	return events, voters
}

// unusedMajority diagnoses candidates that receive the votes of a majority and do not lead.
func (f *finder) unusedMajority(since, at int) diagnosis {
	var (
		terms  int
		last   recording.State
		events []int
		voters []raft.NodeID
	)
	all := f.elections(since, at)
	for _, e := range all {
		for _, c := range e.candidates {
			if votes, ids := f.votesReceived(&c, at); !e.won && len(votes) > 0 && f.majority(ids, c.Event) {
				terms, last, events, voters = terms+1, c, votes, ids
			}
		}
	}
	if terms < often {
		return diagnosis{}
	}
	f.follow(last.Event, cause)
	for _, i := range events {
		f.add(i, cause)
	}
	why := fmt.Sprintf("in %d of %d terms a candidate received a majority of the votes and did not lead, "+
		"most recently %v in term %d, with the votes of %s", terms, len(all), last.ID, last.Term, words.List(voters))
	return diagnosis{NoWinner, why, words.Wins}
}

// missingVoter diagnoses a candidate that cannot win without a voter that it never asks, or that never replies.
func (f *finder) missingVoter(since, at int) diagnosis {
	routes := f.callsUpTo(at)
	for _, id := range f.connected(at) {
		asked := f.askedBy(id, since, at)
		if len(asked) == 0 {
			continue
		}
		var why string
		useful := slices.DeleteFunc(f.reachable(id, at), func(voter raft.NodeID) bool {
			reason := f.whyNoVote(id, voter, asked, routes, since, at)
			why = cmp.Or(why, reason)
			return reason != ""
		})
		if !f.majority(useful, at) {
			f.follow(f.stood(id, f.Nodes[id-1].At(at).Term, at), cause)
			return diagnosis{cause: NoWinner, why: why}
		}
	}
	return diagnosis{}
}

// askedBy returns the nodes that a candidate has asked for votes or pre-votes, if it has done so many times.
func (f *finder) askedBy(id raft.NodeID, since, at int) (asked []raft.NodeID) {
	for _, t := range f.trafficUpTo(at)[len(f.trafficUpTo(since)):] {
		if t.From == id && !t.Delivered && (t.Kind == wire.Vote || t.Kind == wire.PreVote) {
			asked = append(asked, t.To)
		}
	}
	if len(asked) <= few {
		return nil
	}
	slices.Sort(asked)
	return slices.Compact(asked)
}

func (f *finder) whyNoVote(id, voter raft.NodeID, asked []raft.NodeID, routes []*calls, since, at int) string {
	if voter == id || !slices.Contains(slices.Concat(f.Voters(at)...), voter) {
		return ""
	}
	if !slices.Contains(asked, voter) {
		text := fmt.Sprintf("%v asks only %s for votes and never %v", id, words.List(asked), voter)
		if f.WasLearner(voter, at) && !f.campaigned(voter, since, at) {
			return fmt.Sprintf("%v still acts as a learner, although its promotion was acknowledged: it never campaigns, "+
				"and %s", voter, text)
		}
		return text
	}
	for _, c := range routes {
		if c.route == (route{from: id, to: voter, election: true}) {
			return f.failing(c, at)
		}
	}
	return ""
}

// refusedVotes diagnoses a voter that rejects, in term after term, the only candidate, whose log is as new as its own.
func (f *finder) refusedVotes(since, at int) diagnosis {
	refusals, last := map[raft.NodeID]int{}, map[raft.NodeID]int{}
	for _, e := range f.elections(since, at) {
		if e.won || len(e.candidates) != 1 {
			continue
		}
		c := &e.candidates[0]
		var counted []raft.NodeID
		for i := c.Event + 1; i <= at && f.Nodes[c.ID-1].At(i).Term == c.Term; i++ {
			r := &f.Events[i]
			if r.Kind != recording.NoVote || r.RPC != raft.MsgVoteReply || r.Node != c.ID || r.Term != c.Term {
				continue
			}
			// A node that has campaigned since its last append has shown the end of its log.
			voter := f.Nodes[r.From-1].At(i)
			if !slices.Contains(counted, r.From) && !newer(&voter, c) && f.campaigned(r.From, since, i) {
				counted = append(counted, r.From)
				refusals[r.From]++
				last[r.From] = i
			}
		}
	}
	for n := range f.Nodes {
		if id := f.Nodes[n].ID; refusals[id] >= often {
			f.add(f.CausedBy(last[id]), cause)
			f.add(last[id], cause)
			why := fmt.Sprintf("in %d terms %v refused its vote to the only candidate, whose log was as up to date as its own",
				refusals[id], id)
			return diagnosis{NoWinner, why, words.Grants}
		}
	}
	return diagnosis{}
}

// lastTally gives the votes that the last candidate received, as a clause to append, or "".
func (f *finder) lastTally(all []election, at int) string {
	if len(all) == 0 || !f.decoded(at) {
		return ""
	}
	c := &all[len(all)-1].candidates[0]
	_, voters := f.votesReceived(c, at)
	return fmt.Sprintf(": in term %d, %v had the votes of %s", c.Term, c.ID, words.List(voters))
}
