package narrative

import (
	"fmt"
	"maps"
	"slices"

	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/words"
	"raftsim/internal/model/script"
	"raftsim/raft"
)

// often is how many times something has to happen to be why nobody is elected.
const often = 3

// unled diagnoses a healed majority that elects no leader because its timers have no effect, or because other nodes
// disrupt it with higher terms.
func (f *finder) unled(v *Violation, at int) diagnosis {
	if v.Property != script.Progress || len(v.Fields.Voters) == 0 {
		return diagnosis{}
	}
	stood := map[raft.Term][]int{}
	var silent, deposed []int
	for i := at; i >= 0 && f.Events[i].At > v.Fields.From; i-- {
		e := &f.Events[i]
		if !slices.Contains(v.Fields.Voters, e.Node) {
			continue
		}
		now, was := f.Nodes[e.Node-1].At(i), f.Nodes[e.Node-1].At(i-1)
		switch {
		case now.Event == i && now.Role == raft.Candidate && (was.Role != raft.Candidate || was.Term != now.Term):
			stood[now.Term] = append(stood[now.Term], i)
		case e.Kind == recording.ElectionTimer && now.Event != i && now.Role == raft.Follower:
			silent = append(silent, i)
		case now.Event == i && now.Term > was.Term && e.From != raft.None && !slices.Contains(v.Fields.Voters, e.From):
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
		f.note(first, fmt.Sprintf("no election starts; this is the first of %d such timeouts", len(silent)))
		set := ""
		for _, id := range v.Fields.Voters {
			if f.jumps(id, at) {
				set = " after a clock jump"
			}
		}
		why := fmt.Sprintf("their election timers fire %d times%s without starting an election", len(silent), set)
		return diagnosis{NoCampaign, why, words.Stands}
	case len(deposed) >= often && len(deposed) >= split:
		f.add(deposed[0], cause)
		f.note(deposed[0], fmt.Sprintf("this is the last of %d disruptions by a node with a higher term", len(deposed)))
		why := fmt.Sprintf("nodes that cannot win disrupt them %d times with a higher term", len(deposed))
		return diagnosis{NoWinner, why, words.Asks}
	}
	return diagnosis{}
}

// jumps adds the last jump of a node's clock, and reports whether there was one.
func (f *finder) jumps(id raft.NodeID, at int) bool {
	for _, a := range slices.Backward(f.actionsUpTo(at)) {
		if c, ok := a.Entry.Action.(script.SetClock); ok && c.Jump != 0 && slices.Contains(a.Nodes, id) {
			f.add(a.From, cause)
			return true
		}
	}
	return false
}
