package narrative

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/words"
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/internal/util/lists"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// waits describes what each node is waiting for at the end of a stall. The account gives one line to the nodes in the
// same state, and none to a follower that waits for nothing.
func waits(q query, v *Violation) (lines []string) {
	timeout, at := v.Patience, v.at
	var states []string
	nodes := map[string][]raftdef.NodeID{}
	unstarted := q.latestVoters(at)
	for n := range q.Nodes {
		s := q.Nodes[n].At(at)
		if s.Event < 0 {
			continue
		}
		unstarted = failure.Without(unstarted, []raftdef.NodeID{s.ID})
		activity := activityOf(q, &s, at)
		if last := lastBeforeSilence(q, s.ID, timeout, at); last != nil {
			activity = describeSilence(q, &s, last, at)
		}
		parts := []string{activity}
		if s.Up && s.Shows == subject.ShowsAll && (!v.brief || !v.hasDeadline()) {
			parts = append(parts, describeLog(&s))
		}
		idle := activity == describeRole(q, &s, at) && s.Role == raftdef.Follower && s.ID != v.behind
		for i := range q.Spells {
			if c := &q.Spells[i]; s.Up && c.Node == s.ID && c.Holds(at) {
				parts, idle = append(parts, c.Text), false
			}
		}
		if text := strings.Join(parts, "; "); !v.brief {
			lines = append(lines, s.ID.String()+" "+text)
		} else if !idle && v.concerns(&s) {
			states, nodes[text] = lists.AppendNew(states, text), append(nodes[text], s.ID)
		}
	}
	for _, text := range states {
		line := words.List(nodes[text]) + " " + text
		if len(nodes[text]) > 1 {
			line = "each of " + line
		}
		lines = append(lines, line)
	}
	slices.Sort(unstarted)
	for _, id := range slices.Compact(unstarted) {
		lines = append(lines, id.String()+" is a voter and has not started")
	}
	return lines
}

// concerns reports whether a node's state can bear on a stall.
func (v *Violation) concerns(s *state) bool {
	switch {
	case !s.Runs() || s.ID == v.behind || s.Role == raftdef.Leader:
		return true
	case v.behind != raftdef.None && v.leader != raftdef.None:
		return false
	}
	return v.Property != script.Progress || len(v.Fields.Voters) == 0 || slices.Contains(v.Fields.Voters, s.ID)
}

// describeLog gives the indexes of a node that reports them.
func describeLog(s *state) string {
	text := fmt.Sprintf("last index %d (term %d), commit index %d, applied index %d",
		s.LastIndex, s.LastTerm, s.Commit, s.Applied)
	if s.Base > 0 {
		text += fmt.Sprintf(", compacted up to %d", s.Base)
	}
	return text
}

// describeRole gives a node's role and term as the predicate of a sentence.
func describeRole(q query, s *state, at int) string {
	role := s.Role.String()
	promoted := slices.Contains(slices.Concat(q.VotersOf(s.ID, at)...), s.ID)
	if s.Role == raftdef.Follower && slices.Contains(q.Learners(at), s.ID) && !promoted {
		role = "learner"
	}
	return fmt.Sprintf("is a %s in term %d", role, s.Term)
}

// activityOf describes a node's state as the predicate of a sentence.
func activityOf(q query, s *recording.State, at int) string {
	switch {
	case !s.Up:
		if boot := q.lastBoot(s.ID, -1, at); boot >= 0 && !q.Nodes[s.ID-1].At(boot).Up {
			return "has failed to start at " + q.timeOf(boot)
		}
		return "is down"
	case s.Paused:
		return "is paused"
	case s.Shows == subject.ShowsNothing && !s.Decoded:
		return "is running and does not report its Raft state"
	case q.TermsUnknown:
		return fmt.Sprintf("is taken for a %v, by the logs", s.Role)
	case s.Decoded && s.Term == 0:
		return "has sent no Raft message since " + q.timeOf(s.Event)
	}
	text := describeRole(q, s, at)
	leader := q.leader(at)
	unled := s.Role != raftdef.Leader && (leader == raftdef.None || q.Nodes[leader-1].At(at).Term < s.Term)
	switch {
	case s.Role == raftdef.Candidate && s.Vote == s.ID && q.majority(s.ID, q.supporters(s, at), at):
		return text + "; " + words.List(q.supporters(s, at)) + " voted for it, which is a majority"
	case s.Role == raftdef.Candidate && s.Vote == s.ID && !q.minority(s.ID, q.supporters(s, at), at):
		return text + "; " + words.List(q.supporters(s, at)) + " voted for it"
	case s.Role == raftdef.Candidate && s.Vote == s.ID && len(q.supporters(s, at)) == 1:
		return text + " and waits for a majority of votes; it has only its own"
	case s.Role == raftdef.Candidate && s.Vote == s.ID:
		return text + " and waits for a majority of votes; " + words.List(q.supporters(s, at)) + " voted for it"
	case s.Role == raftdef.Candidate:
		return text + " and waits for a majority of votes"
	case s.Role == raftdef.PreCandidate:
		return text + " and waits for a majority of pre-votes"
	case s.Role == raftdef.Leader && s.Commit < s.LastIndex && 0 < s.LastTerm && s.LastTerm < s.Term:
		return text + " and has no entry of that term, without which it cannot commit " +
			words.Entries(s.Commit+1, s.LastIndex)
	case s.Role == raftdef.Leader && s.Commit < s.LastIndex:
		if acknowledged, _ := acknowledgedBy(q, s, at); acknowledged > s.Commit {
			return fmt.Sprintf("%s and has announced commit index %d; a majority has acknowledged entry %d",
				text, s.Commit, acknowledged)
		}
		if !q.minority(s.ID, holders(q, s, at), at) { // their acknowledgements may have arrived
			return text + " and has not committed " + words.Entries(s.Commit+1, s.LastIndex)
		}
		return text + " and waits for a majority to acknowledge " + words.Entries(s.Commit+1, s.LastIndex)
	case unled && s.Decoded && s.Shows == subject.ShowsNothing: // a campaign that reaches no node leaves no message
		return "was last seen as" + strings.TrimPrefix(text, "is") + ", and has no leader"
	case unled:
		return text + " and waits for a leader"
	case s.Applied < s.Commit && s.Shows == subject.ShowsAll:
		return text + " and has yet to apply " + words.Entries(s.Applied+1, s.Commit)
	case s.Role == raftdef.Leader:
		return text
	}
	switch l := q.Nodes[leader-1].At(at); {
	case s.Shows == subject.ShowsAll && conflicts(q, s, leader, at):
		return fmt.Sprintf("%s, and its last entry conflicts with the log of %v", text, leader)
	case s.LastIndex < l.LastIndex && s.Shows == subject.ShowsAll:
		return fmt.Sprintf("%s and waits for %s from %v", text, words.Entries(s.LastIndex+1, l.LastIndex), leader)
	case s.Commit < l.Commit && s.Decoded: // a follower's messages do not show its commit index
		return fmt.Sprintf("%s and waits to catch up with %v, whose commit index is %d", text, leader, l.Commit)
	case s.Commit < l.Commit:
		return fmt.Sprintf("%s and waits to catch up with %v: its commit index is %d of %d", text, leader, s.Commit, l.Commit)
	}
	return text
}

// conflicts reports whether a leader is known to have another entry at the end of a node's log.
func conflicts(q query, s *recording.State, leader raftdef.NodeID, at int) bool {
	t := &q.Nodes[leader-1]
	led, term := t.At(at), t.Term(s.LastIndex, at)
	return led.Base < s.LastIndex && s.LastIndex <= led.LastIndex && term != 0 && term != s.LastTerm
}

// holders returns the reachable nodes whose logs end with an uncommitted entry of a leader's term.
func holders(q query, leader *recording.State, at int) (ids []raftdef.NodeID) {
	for _, id := range q.reachable(leader.ID, at) {
		if s := q.Nodes[id-1].At(at); s.LastTerm == leader.Term && s.LastIndex > leader.Commit {
			ids = append(ids, s.ID)
		}
	}
	return ids
}

// silentTimeouts is the number of election timeouts after which a leader or candidate without a message is silent.
const silentTimeouts = 5

// lastBeforeSilence returns the last message of a running leader or candidate that has long sent none, or nil. If only
// messages show its role, that role is out of date.
func lastBeforeSilence(q query, id raftdef.NodeID, timeout time.Duration, at int) *recording.Transmission {
	s := q.Nodes[id-1].At(at)
	if timeout == 0 || !s.Runs() || !s.Decoded || s.Shows != subject.ShowsNothing || s.Role == raftdef.Follower {
		return nil
	}
	for i, t := range slices.Backward(q.trafficUpTo(at)) {
		if t.From != id || t.Delivered {
			continue
		}
		if q.Events[at+1].At-t.At < silentTimeouts*timeout {
			return nil
		}
		return &q.Traffic[i]
	}
	return nil
}

// describeSilence describes a silent node as the predicate of a sentence, with its last output.
func describeSilence(q query, s *recording.State, last *recording.Transmission, at int) string {
	text := fmt.Sprintf("was a %v in term %d, but has sent no Raft message since %s",
		s.Role, s.Term, words.Duration(last.At))
	for _, l := range slices.Backward(q.Output) {
		if l.Node == s.ID && l.Event <= at && isOwnOutput(&l) {
			return fmt.Sprintf("%s; it last logged, at %s: %.200s", text, q.timeOf(l.Event), l.Text)
		}
	}
	return text
}
