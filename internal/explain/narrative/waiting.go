package narrative

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/words"
	"raftsim/raft"
	"raftsim/scenarios/subject"
)

// waits describes what each node and the clients are waiting for at an event.
func (f *finder) waits(timeout time.Duration, at int) []string {
	var lines []string
	for n := range f.Nodes {
		s := f.Nodes[n].At(at)
		if s.Event < 0 {
			continue
		}
		activity := f.activity(&s, at)
		if last := f.lastBeforeSilence(s.ID, timeout, at); last != nil {
			activity = f.silence(&s, last, at)
		}
		parts := []string{s.ID.String() + " " + activity}
		for i := range f.Spells {
			if c := &f.Spells[i]; s.Up && c.Node == s.ID && c.Holds(at) {
				parts = append(parts, c.Text)
			}
		}
		lines = append(lines, strings.Join(parts, "; "))
	}
	if text := f.unanswered(at); text != "" {
		lines = append(lines, text)
	}
	return lines
}

// activity describes a node's state as the predicate of a sentence.
func (f *finder) activity(s *recording.State, at int) string {
	switch {
	case !s.Up:
		return "is down"
	case s.Paused:
		return "is paused"
	case s.Shows == subject.ShowsNothing && !s.Decoded:
		return "is running and does not report its Raft state"
	case s.Decoded && s.Term == 0:
		return "has sent no Raft message since " + f.timeOf(s.Event)
	}
	text := fmt.Sprintf("is a %v in term %d", s.Role, s.Term)
	leader := f.leader(at)
	switch {
	case s.Role == raft.Candidate && s.Vote == s.ID:
		return text + " and waits for a majority of votes; " + words.List(f.supporters(s, at)) + " voted for it"
	case s.Role == raft.Candidate:
		return text + " and waits for a majority of votes"
	case s.Role == raft.PreCandidate:
		return text + " and waits for a majority of pre-votes"
	case s.Role == raft.Leader && s.Commit < s.LastIndex && 0 < s.LastTerm && s.LastTerm < s.Term:
		return text + " and has no entry of that term, without which it cannot commit " +
			words.Entries(s.Commit+1, s.LastIndex)
	case s.Role == raft.Leader && s.Commit < s.LastIndex:
		return text + " and waits for a majority to acknowledge " + words.Entries(s.Commit+1, s.LastIndex)
	case s.Role != raft.Leader && (leader == raft.None || f.Nodes[leader-1].At(at).Term < s.Term):
		return text + " and waits for a leader"
	case s.Applied < s.Commit && s.Shows == subject.ShowsAll:
		return text + " and has yet to apply " + words.Entries(s.Applied+1, s.Commit)
	case s.Role == raft.Leader:
		return text
	}
	switch l := f.Nodes[leader-1].At(at); {
	case s.LastIndex < l.LastIndex && s.Shows == subject.ShowsAll:
		return fmt.Sprintf("%s and waits for %s from %v", text, words.Entries(s.LastIndex+1, l.LastIndex), leader)
	case s.Commit < l.Commit:
		return fmt.Sprintf("%s and waits to catch up with %v: its commit index is %d of %d", text, leader, s.Commit, l.Commit)
	}
	return text
}

// unanswered describes the clients whose latest request has no reply at an event.
func (f *finder) unanswered(at int) string {
	asked := map[uint16]raft.NodeID{}
	for i := 0; i <= at; i++ {
		switch e := &f.Events[i]; {
		case e.Kind == recording.Gap:
			clear(asked)
		case e.Kind == recording.Answer:
			delete(asked, e.Client)
		case e.Client != 0 && e.Node != raft.None && (e.Kind == recording.Request || e.Kind == recording.Lost):
			asked[e.Client] = e.Node
		}
	}
	nodes := slices.Sorted(maps.Values(asked))
	if len(nodes) == 0 {
		return ""
	}
	return fmt.Sprintf("waiting for a reply from %[2]s: %[1]s",
		words.Count(len(asked), "client"), words.List(slices.Compact(nodes)))
}
