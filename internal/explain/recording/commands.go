package recording

import (
	"cmp"
	"slices"

	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
	"raftsim/raft/raftdef"
)

// Command is a log entry whose contents are decoded, as a leader first sent it.
type Command struct {
	Event int
	From  raftdef.NodeID
	Index raftdef.Index
	// Term is the entry's term, or that of the append if the entries have none.
	Term  raftdef.Term
	Value *record.Value
}

// commandID identifies an entry in all appends that carry it.
type commandID struct {
	index, term int64
	digest      uint64
}

// keepCommands records the entries of an append that no earlier one has carried.
func (r *Recorder) keepCommands(m *wire.Message) {
	if m.Kind != wire.Append || !m.Has.All(wire.HasIndex) {
		return
	}
	for i, e := range m.Entries {
		id := commandID{m.Index + 1 + int64(i), e.Term, e.Digest}
		if e.Command == nil || r.commands[id] {
			continue
		}
		if r.commands == nil {
			r.commands = map[commandID]bool{}
		}
		r.commands[id] = true
		r.Commands = append(r.Commands, Command{
			Event: r.main, From: m.From, Index: raftdef.Index(id.index), Term: raftdef.Term(cmp.Or(e.Term, m.Term)),
			Value: e.Command,
		})
	}
}

// SurvivingCommands returns, in log order, the commands sent up to an event that no later leader has replaced.
func (r *Run) SurvivingCommands(at int) (log []Command) {
	sent := slices.DeleteFunc(slices.Clone(r.Commands), func(c Command) bool { return c.Event > at })
	slices.SortStableFunc(sent, func(a, b Command) int {
		return cmp.Or(cmp.Compare(a.Index, b.Index), cmp.Compare(b.Term, a.Term))
	})
	for _, c := range sent {
		if n := len(log); n == 0 || log[n-1].Index < c.Index && log[n-1].Term <= c.Term {
			log = append(log, c)
		}
	}
	return log
}
