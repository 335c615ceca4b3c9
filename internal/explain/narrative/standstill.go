package narrative

import (
	"fmt"
	"slices"

	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/words"
	"raftsim/raft"
	"raftsim/scenarios/subject"
)

// standstill has told why what the leader has is not committed at an event, or does not get to one of the others: what became of the messages with
// entries that it sent since somebody got further. Behind is the node that lacks something, [raft.None] for the cluster as a whole. It says why in half
// a sentence, and what Raft does against that, "" where it has found nothing.
func (f *finder) standstill(at int, behind raft.NodeID) (why, right string) {
	leader := f.leader(at)
	if leader == raft.None || leader == behind {
		return "", ""
	}
	t := &f.Nodes[leader-1]
	now := t.At(at)
	since := f.advanced(leader, behind, at)
	f.leadership(leader, at)
	if behind == raft.None && now.LastTerm != now.Term && now.Shows == subject.ShowsAll {
		return fmt.Sprintf("%v leads term %d and has no entry of that term in its log", leader, now.Term), words.NoOp
	}
	var lost, refused []int
	arrived, heartbeats := 0, 0
	for i := since + 1; i <= at; i++ {
		switch e := &f.Events[i]; {
		case behind != raft.None && e.Node != behind && e.From != behind:
		case e.Kind == recording.Lost && e.From == leader && e.Entries > 0 &&
			slices.Contains(f.reachable(leader, i), e.Node):
			lost = append(lost, i)
		case e.Kind == recording.Entries && e.From == leader:
			arrived++
		case e.Kind == recording.Heartbeat && e.From == leader:
			heartbeats++
		case e.Kind == recording.Refusal && e.Node == leader:
			refused = append(refused, i)
		}
	}
	to := "its followers"
	if behind != raft.None {
		to = behind.String()
	}
	switch {
	case len(lost) > few && len(lost) > 2*arrived && heartbeats > few:
		f.add(lost[0], cause)
		f.note(lost[0], fmt.Sprintf("from now on, %d of the %d messages with entries that %v sends to %s are lost",
			len(lost), len(lost)+arrived, leader, to))
		return fmt.Sprintf("most entries that %v sends to %s are lost, while its heartbeats arrive", leader, to), ""
	case behind != raft.None && len(refused) > few && 2*len(refused) > arrived:
		f.refusedInARow(leader, behind, refused)
		return fmt.Sprintf("%v has rejected %v's entries %d times while %[2]v searches for their common prefix",
			behind, leader, len(refused)), words.Hint
	}
	return "", ""
}

// few is a number of messages that get lost or are refused in any run.
const few = 8

// refusedInARow has told the first and the last of many refusals, which say how a leader looks for the place where two logs agree.
func (f *finder) refusedInARow(leader, behind raft.NodeID, refused []int) {
	first, last := refused[0], refused[len(refused)-1]
	f.add(first, cause)
	f.add(f.CausedBy(first), cause)
	f.add(last, cause)
	f.note(last, fmt.Sprintf("%v has now rejected %v's entries %d times", behind, leader, len(refused)))
}

// leader is the node that leads the latest term at an event, [raft.None] where none does.
func (f *finder) leader(at int) raft.NodeID {
	leader, term := raft.None, raft.Term(0)
	for i := range f.Nodes {
		if now := f.Nodes[i].At(at); now.Runs() && now.Role == raft.Leader && now.Term > term {
			leader, term = now.ID, now.Term
		}
	}
	return leader
}

// advanced is the place at which the leader last learned that more is committed, or a node that is behind had last got further; 0 where it never did.
func (f *finder) advanced(leader, behind raft.NodeID, at int) int {
	id := leader
	if behind != raft.None {
		id = behind
	}
	t := &f.Nodes[id-1]
	for k := f.last(t, at); k > 0; k-- {
		was, is := t.Before(k), &t.States[k]
		if is.Commit > was.Commit || behind != raft.None && is.Applied > was.Applied || is.Up && !was.Up {
			return is.Event
		}
	}
	return 0
}
