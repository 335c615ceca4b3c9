package narrative

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/words"
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// This file finds the reasons, other than split votes, why campaigns produce no lasting leader.

// leaderships returns the states in which nodes became leaders, after one event and up to another, in order.
func leaderships(q query, since, at int) []recording.State {
	var all []recording.State
	for n := range q.Nodes {
		t := &q.Nodes[n]
		for k := t.Index(at); k >= 0 && t.States[k].Event > since; k-- {
			if was, is := t.Before(k), t.States[k]; wins(was, is) {
				all = append(all, is)
			}
		}
	}
	slices.SortStableFunc(all, func(a, b recording.State) int { return a.Event - b.Event })
	return all
}

// unstableLeaders diagnoses a healthy cluster that keeps electing leaders and losing them. Whatever happens in the
// elections between them is not why it is stuck.
func unstableLeaders(f *finder, v *Violation) Diagnosis {
	if v.Property != script.Progress {
		return Diagnosis{}
	}
	start := v.since
	if v.Fields.From > 0 {
		start = f.until(v.Fields.From, v.at)
	}
	lost := leaderships(f.query, start, v.at)
	if led(v) && len(lost) > 0 {
		lost = lost[:len(lost)-1]
	}
	if len(lost) < often || !f.ongoing(lost[0].Event, lost[len(lost)-1].Event, v.at) {
		return Diagnosis{}
	}
	last := &lost[len(lost)-1]
	f.elected(last.ID, last.Event, cause)
	f.claim(hasLed{last.ID, last.Term})
	d := Diagnosis{Class: NoWinner}
	silent, hasty := endings(f.query, lost, v.Patience, v.at)
	switch {
	case 2*silent > len(lost):
		d.Text = fmt.Sprintf("%d leaders stepped down or stopped sending before any other node campaigned", silent)
	case 2*hasty > len(lost):
		d.Text = fmt.Sprintf("%d leaders were deposed by followers that had just heard from them", hasty)
		d.Rule = failure.RuleResetTimer
	default:
		d.Text = fmt.Sprintf("%d leaders were replaced", len(lost))
	}
	if !f.TermsUnknown {
		d.Text += fmt.Sprintf(" (the last former leader is %v, in term %d)", last.ID, last.Term)
	}
	if text := rejecter(f, lost[0].Event, v.at); text != "" {
		d.Text += ", while " + text
	}
	d.Text += f.counted(lost[0].Event, v.at)
	return d
}

// endings counts the leaders that had stopped sending before the next campaign began, and those whose challenger had
// heard from them less than an election timeout before.
func endings(q query, leaders []recording.State, timeout time.Duration, at int) (silent, hasty int) {
	traffic := q.trafficUpTo(at)
	for _, l := range leaders {
		sent, heard := time.Duration(0), map[raftdef.NodeID]time.Duration{}
		for i := len(q.trafficUpTo(l.Event - 1)); i < len(traffic); i++ {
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
func rejecter(f *finder, since, at int) string {
	rejected, accepted := map[raftdef.NodeID]int{}, map[raftdef.NodeID]bool{}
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
			f.claim(atLeast{rejected[id], messages{kinds: appendReplies, from: id, says: saysNo}},
				none{kinds: appendReplies, from: id, says: saysYes, reaching: 1, delivered: true, since: since})
			return fmt.Sprintf("%v rejected %d appends and accepted none", id, rejected[id])
		}
	}
	return ""
}

// votesReceived returns the events in which votes for its term reached a candidate, the first from each voter.
func votesReceived(q query, c *recording.State, at int) (events []int, voters []raftdef.NodeID) {
	voters = []raftdef.NodeID{c.ID}
	for i := c.Event + 1; i <= at && q.Nodes[c.ID-1].At(i).Term == c.Term; i++ {
		e := &q.Events[i]
		granted := e.Kind == recording.Vote && e.RPC == raftdef.MsgVoteReply && e.Node == c.ID && e.Term == c.Term
		if granted && !slices.Contains(voters, e.From) {
			events, voters = append(events, i), append(voters, e.From)
		}
	}
	slices.Sort(voters)
	return events, voters
}

// unusedMajority diagnoses candidates that receive the votes of a majority and send nothing as leaders. Messages
// cannot show whether they stay candidates or lead in silence.
func unusedMajority(f *finder, v *Violation) Diagnosis {
	var (
		terms  int
		last   recording.State
		events []int
		voters []raftdef.NodeID
	)
	all := f.elections(v.since, v.at)
	for _, e := range all {
		for _, c := range e.candidates {
			votes, ids := votesReceived(f.query, &c, v.at)
			if !e.won && len(votes) > 0 && f.majority(c.ID, ids, c.Event) {
				terms, last, events, voters = terms+1, c, votes, ids
			}
		}
	}
	if terms < often {
		return Diagnosis{}
	}
	f.follow(last.Event, cause)
	for _, i := range events {
		f.add(i, cause)
	}
	f.claim(quorum{true, messages{kinds: voteReplies, to: last.ID, since: last.Event}},
		none{kinds: leading, from: last.ID, term: last.Term})
	why := fmt.Sprintf("in %d of %d terms a candidate received a majority of the votes and sent nothing as leader, "+
		"most recently %v in term %d, with the votes of %s", terms, len(all), last.ID, last.Term, words.List(voters))
	return stalled(NoWinner, why+f.counted(v.since, v.at), words.Wins)
}

// missingVoter diagnoses a candidate that cannot win without a voter that it never asks, or that never replies.
func missingVoter(f *finder, v *Violation) Diagnosis {
	routes := f.callsUpTo(v.at)
	for _, id := range f.connected(v.at) {
		asked := askedBy(f.query, id, v.since, v.at)
		if len(asked) == 0 {
			continue
		}
		var why string
		useful := slices.DeleteFunc(f.reachable(id, v.at), func(voter raftdef.NodeID) bool {
			reason := whyNoVote(f, id, voter, asked, routes, v.since, v.at)
			why = cmp.Or(why, reason)
			return reason != ""
		})
		if f.minority(id, useful, v.at) {
			f.follow(f.stood(id, f.Nodes[id-1].At(v.at).Term, v.at), cause)
			return stalled(NoWinner, why, "")
		}
	}
	return Diagnosis{}
}

// askedBy returns the nodes that a candidate has asked for votes or pre-votes, if it has done so many times.
func askedBy(q query, id raftdef.NodeID, since, at int) (asked []raftdef.NodeID) {
	for _, t := range q.trafficUpTo(at)[len(q.trafficUpTo(since)):] {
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

func whyNoVote(f *finder, id, voter raftdef.NodeID, asked []raftdef.NodeID, routes []*calls, since, at int) string {
	if voter == id || !slices.Contains(slices.Concat(f.VotersOf(id, at)...), voter) {
		return ""
	}
	if !slices.Contains(asked, voter) {
		f.claim(none{kinds: campaigning, from: id, to: voter, since: since})
		return fmt.Sprintf("%v asks only %s for votes and never %v", id, words.List(asked), voter)
	}
	for _, c := range routes {
		if c.route == (route{from: id, to: voter, election: true}) {
			return f.claimFailing(c, at)
		}
	}
	return ""
}

// refusedVotes diagnoses a voter that rejects, in term after term, the only candidate, and has shown no newer log.
func refusedVotes(f *finder, v *Violation) Diagnosis {
	refusals, last := map[raftdef.NodeID]int{}, map[raftdef.NodeID]int{}
	for _, e := range f.elections(v.since, v.at) {
		if e.won || len(e.candidates) != 1 {
			continue
		}
		c := &e.candidates[0]
		var counted []raftdef.NodeID
		for i := c.Event + 1; i <= v.at && f.Nodes[c.ID-1].At(i).Term == c.Term; i++ {
			r := &f.Events[i]
			if r.Kind != recording.NoVote || r.RPC != raftdef.MsgVoteReply || r.Node != c.ID || r.Term != c.Term {
				continue
			}
			// A node that has campaigned since its last append has shown the end of its log.
			voter := f.Nodes[r.From-1].At(i)
			if !slices.Contains(counted, r.From) && !newer(&voter, c) && f.campaigned(r.From, v.since, i) {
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
			f.claim(atLeast{refusals[id], messages{kinds: voteReplies, from: id, says: saysNo}})
			why := fmt.Sprintf("in %d terms %v refused its vote to the only candidate", refusals[id], id)
			return stalled(NoWinner, why+f.counted(v.since, v.at), words.Grants)
		}
	}
	return Diagnosis{}
}

// often is how many times something has to happen to be why nobody is elected.
const often = 3

// unled diagnoses a healed majority that elects no leader because its timers have no effect, or because other nodes
// disrupt it with higher terms.
func unled(f *finder, v *Violation) Diagnosis {
	if v.Property != script.Progress || len(v.Fields.Voters) == 0 {
		return Diagnosis{}
	}
	stood := map[raftdef.Term][]int{}
	var silent, deposed []int
	for i := v.at; i >= 0 && f.Events[i].At > v.Fields.From; i-- {
		e := &f.Events[i]
		if !slices.Contains(v.Fields.Voters, e.Node) {
			continue
		}
		now, was := f.Nodes[e.Node-1].At(i), f.Nodes[e.Node-1].At(i-1)
		switch {
		case now.Event == i && now.Role == raftdef.Candidate && (was.Role != raftdef.Candidate || was.Term != now.Term):
			stood[now.Term] = append(stood[now.Term], i)
		case e.Kind == recording.ElectionTimer && now.Event != i && now.Role == raftdef.Follower:
			silent = append(silent, i)
		case now.Event == i && now.Term > was.Term && e.From != raftdef.None && !slices.Contains(v.Fields.Voters, e.From):
			deposed = append(deposed, i)
		}
	}
	split := 0
	for _, term := range slices.Sorted(maps.Keys(stood)) {
		if len(stood[term]) > 1 {
			split++
		}
	}
	switch {
	case len(silent) >= often && len(silent) > len(stood):
		first := silent[len(silent)-1]
		f.add(first, cause)
		f.note(first, "no election starts")
		set := ""
		for _, id := range v.Fields.Voters {
			if jumps(f, id, v.at) {
				set = " after a clock jump"
			}
		}
		f.claim(occurred{first, recording.ElectionTimer})
		why := fmt.Sprintf("their election timers fire %d times%s without starting an election", len(silent), set)
		return stalled(NoCampaign, why+f.counted(first, v.at), words.Stands)
	case len(deposed) >= often && len(deposed) >= split:
		f.add(deposed[0], cause)
		last := &f.Events[deposed[0]]
		f.claim(some{from: last.From, to: last.Node, delivered: true, since: deposed[0]},
			none{kinds: leading, from: last.From, since: deposed[0]})
		return stalled(NoWinner, "other nodes keep disrupting them with a higher term", words.Asks)
	}
	return Diagnosis{}
}

// jumps adds the last jump of a node's clock, and reports whether there was one.
func jumps(f *finder, id raftdef.NodeID, at int) bool {
	for _, a := range slices.Backward(f.actionsUpTo(at)) {
		c, _ := a.Scripted().(script.SetClock)
		jumped := c.Jump != 0 || a.Fault != nil && a.Fault.Kind == "clock" && !a.Fault.Lasts()
		if jumped && slices.Contains(a.Nodes, id) {
			f.add(a.From, cause)
			return true
		}
	}
	return false
}
