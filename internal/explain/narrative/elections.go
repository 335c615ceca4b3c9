package narrative

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/words"
	"raftsim/internal/failure"
	"raftsim/raft"
	"raftsim/scenarios/subject"
)

// election is a term in which nodes campaigned.
type election struct {
	term raft.Term
	// candidates are the states in which nodes became candidates, in event order.
	candidates []recording.State
	won        bool
}

// elections returns the terms in which a node campaigned after one event and up to another, in order.
func (f *finder) elections(since, at int) []election {
	var changes []recording.State
	for n := range f.Nodes {
		t := &f.Nodes[n]
		for k := f.last(t, at); k >= 0 && t.States[k].Event > since; k-- {
			was, is := t.Before(k), t.States[k]
			// Some subjects report a PreVote round as a candidacy in their current term.
			campaigns := is.Role == raft.Candidate && is.Term > was.Term
			if wins := is.Role == raft.Leader && (was.Role != raft.Leader || is.Term > was.Term); campaigns || wins {
				changes = append(changes, is)
			}
		}
	}
	slices.SortStableFunc(changes, func(a, b recording.State) int {
		return cmp.Or(cmp.Compare(a.Term, b.Term), cmp.Compare(a.Event, b.Event))
	})
	var all []election
	for _, s := range changes {
		if len(all) == 0 || all[len(all)-1].term != s.Term {
			all = append(all, election{term: s.Term})
		}
		if e := &all[len(all)-1]; s.Role == raft.Leader {
			e.won = true
		} else {
			e.candidates = append(e.candidates, s)
		}
	}
	return all
}

// finalState returns a node's last state, up to an event, before it moved beyond a term.
func (f *finder) finalState(id raft.NodeID, term raft.Term, at int) recording.State {
	t := &f.Nodes[id-1]
	k := f.last(t, at)
	for k >= 0 && t.States[k].Term > term {
		k--
	}
	return t.Before(k + 1)
}

// supporters returns the nodes that had voted for a candidate in its term by an event, including the candidate.
func (f *finder) supporters(c *recording.State, at int) []raft.NodeID {
	var ids []raft.NodeID
	for n := range f.Nodes {
		if s := f.finalState(f.Nodes[n].ID, c.Term, at); s.ID == c.ID || s.Term == c.Term && s.Vote == c.ID {
			ids = append(ids, s.ID)
		}
	}
	return ids
}

// split reports whether an election is a split vote by an event: several candidates reached other voters, and the
// votes are cast so that none can win.
func (f *finder) split(e *election, at int) bool {
	rivals := 0
	for i := range e.candidates {
		c := &e.candidates[i]
		if f.reachesMajority(c.ID, c.Event) && f.heard(c, at) {
			rivals++
		}
		possible := f.supporters(c, at)
		for _, id := range f.reachable(c.ID, at) {
			s := f.Nodes[id-1].At(at)
			undecided := s.Term < c.Term || s.Term == c.Term && s.Vote == raft.None && s.Role != raft.Candidate
			if undecided && !newer(&s, c) {
				possible = append(possible, id)
			}
		}
		if f.majority(possible, c.Event) {
			return false
		}
	}
	return !e.won && rivals > 1
}

// heard reports whether a candidate's request arrived anywhere while it was still in that term.
func (f *finder) heard(c *recording.State, at int) bool {
	for i := c.Event + 1; i <= at && f.Nodes[c.ID-1].At(i).Term == c.Term; i++ {
		e := &f.Events[i]
		if e.From == c.ID && (e.Kind == recording.AskVote && e.Term == c.Term || e.Kind == recording.Message) {
			return true
		}
	}
	return false
}

// dominantSplits blames split votes only if at least half of the failed elections ended in one.
func (f *finder) dominantSplits(since, at int) diagnosis {
	failed, splits := 0, 0
	all := f.elections(since, at)
	for i := range all {
		switch e := &all[i]; {
		case f.split(e, at):
			splits++
			failed++
		case !e.won && i < len(all)-1: // the last one may still be in progress
			failed++
		}
	}
	if 2*splits < failed {
		return diagnosis{}
	}
	return f.splitVotes(since, at)
}

// splitVotes explains a stall by the split votes after an event. It shows the votes of the last one.
func (f *finder) splitVotes(since, at int) diagnosis {
	splits := slices.DeleteFunc(f.elections(since, at), func(e election) bool { return !f.split(&e, at) })
	if len(splits) == 0 {
		return diagnosis{}
	}
	e := splits[len(splits)-1]
	var ids []raft.NodeID
	for _, c := range e.candidates {
		ids = append(ids, c.ID)
		f.follow(c.Event, cause)
		f.addBallots(&c, at)
	}
	slices.Sort(ids)
	why := fmt.Sprintf("term %d ended in a split vote between %s", e.term, words.List(slices.Compact(ids)))
	if len(splits) > 1 {
		why = fmt.Sprintf("%d terms ended in a split vote, most recently term %d between %s",
			len(splits), e.term, words.List(slices.Compact(ids)))
	}
	return diagnosis{SplitVote, why, words.Random}
}

// Split is a split vote.
type Split struct {
	Term       raft.Term
	Candidates []raft.NodeID
}

// Splits returns all split votes of a run.
func Splits(r *recording.Run) []Split {
	f := newFinder(r)
	var all []Split
	elections := f.elections(-1, len(r.Events)-1)
	for i := range elections {
		if e := &elections[i]; !e.won && len(e.candidates) > 1 && f.split(e, len(r.Events)-1) {
			s := Split{Term: e.term}
			for _, c := range e.candidates {
				s.Candidates = append(s.Candidates, c.ID)
			}
			all = append(all, s)
		}
	}
	return all
}

// addBallots adds the events in which voters handled a candidate's RequestVote.
func (f *finder) addBallots(c *recording.State, at int) {
	for i := c.Event + 1; i <= at; i++ {
		e := &f.Events[i]
		if e.Kind != recording.AskVote || e.RPC != raft.MsgRequestVote || e.From != c.ID || e.Term != c.Term {
			continue
		}
		f.add(i, cause)
	}
}

// newer reports whether a's log is more up to date than b's (paper §5.4.1).
func newer(a, b *recording.State) bool {
	return a.LastTerm > b.LastTerm || a.LastTerm == b.LastTerm && a.LastIndex > b.LastIndex
}

// outdated reports whether an event is a vote or pre-vote request from a node whose log is behind the voter's.
func (f *finder) outdated(i int) bool {
	e := &f.Events[i]
	if e.Kind != recording.AskVote || e.RPC == raft.MsgTimeoutNow || f.CausedBy(i) < 0 {
		return false
	}
	voter, candidate := f.Nodes[e.Node-1].At(i), f.Nodes[e.From-1].At(f.CausedBy(i))
	return newer(&voter, &candidate)
}

// noteBallot notes why a voter withholds its vote, if the event is a request for it. The note belongs to this event
// because the voter's state may be different when the candidate campaigns and when the reply arrives.
func (f *finder) noteBallot(i int) {
	e := &f.Events[i]
	if e.Kind != recording.AskVote {
		return
	}
	voter := f.Nodes[e.Node-1].At(i)
	voted := e.RPC == raft.MsgRequestVote && voter.Term == e.Term && voter.Vote != raft.None
	switch {
	case voted && voter.Vote == e.From:
	case voted && voter.Vote == e.Node:
		f.note(i, fmt.Sprintf("%v has already voted for itself", e.Node))
	case voted:
		f.note(i, fmt.Sprintf("%v has already voted for %v", e.Node, voter.Vote))
	case f.outdated(i) && voter.Decoded: // it may have lost entries since
		f.note(i, fmt.Sprintf("%v's messages have shown a newer log, up to %s",
			e.Node, words.Place(voter.LastIndex, voter.LastTerm)))
	case f.outdated(i):
		f.note(i, fmt.Sprintf("%v's log is newer: it ends at %s", e.Node, words.Place(voter.LastIndex, voter.LastTerm)))
	}
}

// campaigned reports whether a node started an election or a PreVote round after one event and up to another.
func (f *finder) campaigned(id raft.NodeID, since, at int) bool {
	t := &f.Nodes[id-1]
	for k := f.last(t, at); k >= 0; k-- {
		if s := &t.States[k]; s.Up && (s.Role == raft.Candidate || s.Role == raft.PreCandidate) {
			return true
		} else if s.Event <= since {
			break
		}
	}
	return false
}

// staleCandidates explains a stall in which only nodes that cannot win have campaigned.
func (f *finder) staleCandidates(since, at int) diagnosis {
	var stale, idle []raft.NodeID
	for _, id := range f.connected(at) {
		s := f.Nodes[id-1].At(at)
		willing := slices.DeleteFunc(f.reachable(id, at), func(voter raft.NodeID) bool {
			v := f.Nodes[voter-1].At(at)
			return newer(&v, &s)
		})
		switch canWin, tried := f.majority(willing, at), f.campaigned(id, since, at); {
		case canWin && tried:
			return diagnosis{}
		case canWin:
			idle = append(idle, id)
		case tried:
			stale = append(stale, id)
		}
	}
	if len(stale) == 0 {
		return diagnosis{}
	}
	var voters []raft.NodeID
	for i := since + 1; i <= at; i++ {
		if e := &f.Events[i]; f.outdated(i) && slices.Contains(stale, e.From) && !slices.Contains(voters, e.Node) {
			voters = append(voters, e.Node)
			f.add(i, cause)
			f.follow(f.CausedBy(i), cause)
		}
	}
	why := words.List(stale) + " cannot win with an out-of-date log"
	if len(idle) > 0 {
		why += ", and " + f.idle(idle, at)
	}
	return diagnosis{StaleLog, why, words.UpToDate}
}

// idle says that nodes have not campaigned, and names any election timeouts that the scenario changed.
func (f *finder) idle(ids []raft.NodeID, at int) string {
	var changed []string
	for _, id := range ids {
		if s := f.spell(recording.Timeouts, id, at); s != nil {
			changed = append(changed, s.Text)
		}
	}
	text := words.List(ids) + " did not start an election"
	if slices.ContainsFunc(ids, func(id raft.NodeID) bool { return f.Nodes[id-1].At(at).Shows != subject.ShowsAll }) {
		text = words.List(ids) + " reported no new election"
	}
	if len(changed) > 0 {
		text += " (" + strings.Join(changed, ", ") + ")"
	}
	return text
}

// noWinner explains a stall in which no node has campaigned, or no campaign has succeeded yet.
func (f *finder) noWinner(since, at int) diagnosis {
	connected := f.connected(at)
	tried := slices.DeleteFunc(slices.Clone(connected), func(id raft.NodeID) bool { return !f.campaigned(id, since, at) })
	if len(tried) == 0 {
		return diagnosis{NoCampaign, f.idle(connected, at), words.Stands}
	}
	all := f.elections(since, at)
	for _, e := range all[max(0, len(all)-often):] {
		for _, c := range e.candidates {
			f.follow(c.Event, cause)
		}
		if e.won {
			return diagnosis{cause: NoWinner, why: fmt.Sprintf("the leader of term %d did not last", e.term)}
		}
	}
	if len(all) == 1 {
		c := all[0].candidates[0]
		why := fmt.Sprintf("the first election started only at %s (%v, term %d)", f.timeOf(c.Event), c.ID, c.Term)
		if f.Events[at+1].At-f.Events[c.Event].At < f.Events[c.Event].At-f.Events[since].At {
			return diagnosis{NoCampaign, why, words.Stands}
		}
	}
	if why := f.passiveRejecters(connected, since, at); why != "" {
		return diagnosis{NoWinner, why, words.Stands}
	}
	why := words.List(tried) + " campaigned but did not receive enough votes in time" + f.lastTally(all, at)
	return diagnosis{cause: NoWinner, why: why}
}

// reelection adds the first of a node's two elections in one term, and the restart between them.
func (f *finder) reelection(v *failure.Fields, at int) {
	t := &f.Nodes[v.Node-1]
	for _, s := range t.States {
		if s.Event < at && s.Role == raft.Leader && s.Term == v.Term {
			f.elected(t.ID, s.Event, cause)
			f.add(s.Event, itself)
			if f.restarted(t.ID, s.Event, at) {
				f.because = "it crashed and restarted between the two elections"
			}
			return
		}
	}
}

// decodedVotes adds the vote requests and votes of a term that were decoded from the wire. Such a node is seen to lead
// only when it sends entries, so the votes are not among the causes of that event.
func (f *finder) decodedVotes(term raft.Term, at int) {
	for i := at; i >= 0; i-- {
		e := &f.Events[i]
		ballot := e.RPC == raft.MsgRequestVote || e.RPC == raft.MsgVoteReply
		if ballot && e.Kind.Sent() && e.Term == term && f.Nodes[e.Node-1].At(i).Decoded {
			f.follow(i, cause)
		}
	}
}
