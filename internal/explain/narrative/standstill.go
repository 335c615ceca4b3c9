package narrative

import (
	"cmp"
	"fmt"
	"slices"

	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/words"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// standstill diagnoses a leader that commits nothing, or does not bring a follower forward.
func standstill(f *finder, v *Violation) Diagnosis {
	leader, behind := v.leader, v.behind
	if leader == behind {
		return Diagnosis{}
	}
	t := &f.Nodes[leader-1]
	now := t.At(v.at)
	start := advanced(f.query, leader, behind, v.at)
	f.leadership(leader, v.at)
	if behind == raftdef.None && now.LastTerm != now.Term && now.Shows == subject.ShowsAll {
		f.claim(reported{leader})
		why := fmt.Sprintf("%v leads term %d and has no entry of that term in its log", leader, now.Term)
		return stalled(SlowLeader, why, words.NoOp)
	}
	var lost, refused []int
	arrived, heartbeats := 0, 0
	for i := start + 1; i <= v.at; i++ {
		switch e := &f.Events[i]; {
		case behind != raftdef.None && e.Node != behind && e.From != behind:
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
	if behind != raftdef.None {
		to = behind.String()
	}
	switch {
	case len(lost) > few && len(lost) > 2*arrived && heartbeats > few:
		f.add(lost[0], cause)
		f.note(lost[0], fmt.Sprintf("from now on, %d of the %d messages with entries that %v sends to %s are lost",
			len(lost), len(lost)+arrived, leader, to))
		f.claim(occurred{lost[0], recording.Lost}, some{kinds: appends, from: leader, delivered: true, since: start})
		why := fmt.Sprintf("most entries that %v sends to %s are lost, while its heartbeats arrive", leader, to)
		return stalled(SlowLeader, why, "")
	case behind != raftdef.None && len(refused) > few && 2*len(refused) > arrived:
		f.claim(atLeast{len(refused), messages{kinds: appendReplies, from: behind, to: leader, says: saysNo}})
		refusedInARow(f, leader, behind, refused)
		if lowest := searchEnd(f.query, leader, behind, refused); lowest > 0 {
			why := fmt.Sprintf("%v has rejected %v's entries %d times, and %[2]v backs up no further than index %[4]d",
				behind, leader, len(refused), lowest)
			return stalled(SlowLeader, why, words.BacksUp)
		}
		why := fmt.Sprintf("%v has rejected %v's entries %d times while %[2]v searches for their common prefix",
			behind, leader, len(refused))
		return stalled(SlowLeader, why, words.Hint)
	}
	return Diagnosis{}
}

// searchEnd returns the lowest previous index of a leader's appends during a series of rejections. It returns 0 if the
// leader was still moving back in the second half of the series.
func searchEnd(q query, leader, behind raftdef.NodeID, refused []int) (lowest raftdef.Index) {
	reached := 0
	for i := refused[0]; i <= refused[len(refused)-1]; i++ {
		e := &q.Events[i]
		if isAppend(e) && e.From == leader && e.Node == behind && e.PrevIndex > 0 && (lowest == 0 || e.PrevIndex < lowest) {
			lowest, reached = e.PrevIndex, i
		}
	}
	if reached > refused[len(refused)/2] {
		return 0
	}
	return lowest
}

// few is a number of messages that get lost or are refused in any run.
const few = 8

// refusedInARow has told the first and the last of many refusals, which say how a leader looks for the place where two logs agree.
func refusedInARow(f *finder, leader, behind raftdef.NodeID, refused []int) {
	first, last := refused[0], refused[len(refused)-1]
	f.add(first, cause)
	f.add(f.CausedBy(first), cause)
	f.add(last, cause)
	f.note(last, fmt.Sprintf("%v has now rejected %v's entries %d times", behind, leader, len(refused)))
}

// advanced is the place at which the leader last learned that more is committed, or a node that is behind had last got further; 0 where it never did.
func advanced(q query, leader, behind raftdef.NodeID, at int) int {
	return max(0, q.lastChange(cmp.Or(behind, leader), at, func(was, is state) bool {
		advances := is.Commit > was.Commit || behind != raftdef.None && is.Applied > was.Applied
		return was.Event >= 0 && (advances || is.Up && !was.Up)
	}))
}
