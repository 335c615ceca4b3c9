package mapping

import (
	"slices"

	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
	"raftsim/raft"
)

// maxSample bounds the messages and entries that are kept to learn from.
const maxSample = 1 << 16

// sample holds the first messages of a fault-free run, with their numbers as on the wire.
type sample struct {
	messages []wire.Message
	size     int
}

func (s *sample) add(m *wire.Message) {
	if s.size += 1 + len(m.Entries); s.size <= maxSample {
		kept := *m
		kept.Entries = slices.Clone(m.Entries)
		s.messages = append(s.messages, kept)
	}
}

func (s *sample) of(kind wire.Kind, has wire.Fields) []*wire.Message {
	var found []*wire.Message
	for i := range s.messages {
		if m := &s.messages[i]; m.Kind == kind && m.Has.All(has) {
			found = append(found, m)
		}
	}
	return found
}

// habits is how an implementation numbers its log. A field whose numbers fit no known habit is dropped from all
// messages, and a note says so.
type habits struct {
	dialect            wire.Dialect
	dropped            [wire.Kinds]wire.Fields
	droppedFromEntries wire.Fields
	notes              []string
}

func (h *habits) drop(kind wire.Kind, fields wire.Fields, note string) {
	h.dropped[kind] |= fields
	h.notes = append(h.notes, note)
}

func (h *habits) apply(m *wire.Message) {
	m.Has &^= h.dropped[m.Kind]
	for i := range m.Entries {
		m.Entries[i].Has &^= h.droppedFromEntries
	}
}

func learn(s *sample, seen *observed, firstIndex *int64) habits {
	var h habits
	d := &h.dialect
	if seen.builtIn() {
		// The run may lack these messages: a cluster that grows from one node starts without an election.
		d.Fields[wire.Vote], d.Fields[wire.VoteReply] = hasPosition, hasOutcome
		d.Fields[wire.Append], d.Fields[wire.AppendReply] = wholeAppend, hasOutcome
		d.EntryFields = wire.HasTerm | wire.HasDigest
	} else {
		h.learnNumbering(s, firstIndex)
	}
	for i := range s.messages {
		m := &s.messages[i]
		d.Fields[m.Kind] |= m.Has &^ h.dropped[m.Kind]
		d.Paired = d.Paired || m.Request != nil
		for _, e := range m.Entries {
			d.EntryFields |= e.Has &^ h.droppedFromEntries
		}
	}
	h.learnBootstrap(s, seen.protocol)
	d.ShowsMembers = (seen.protocol == record.Raftd || seen.protocol == record.Hashicorp) && !seen.hiddenMembers
	return h
}

// learnBootstrap finds the entries that precede the first election, and whether the cluster grows from one node.
func (h *habits) learnBootstrap(s *sample, protocol record.Protocol) {
	d := &h.dialect
	votes := s.of(wire.Vote, 0)
	switch {
	case protocol == record.Hashicorp:
		d.Bootstrap = 1
	case len(votes) > 0 && (votes[0].LogTerm > 0 || protocol == record.Raftd):
		d.Bootstrap = max(votes[0].Index+d.Shift.Last, 0)
	}
	campaigned := false
	for i := range s.messages {
		m := &s.messages[i]
		campaigned = campaigned || m.Kind == wire.Vote
		d.Joins = d.Joins || m.Kind.FromLeader() && !campaigned
		for j, e := range m.Entries {
			d.Joins = d.Joins || e.Configuration && m.Index+d.Shift.Prev+1+int64(j) > d.Bootstrap
		}
	}
}

func (h *habits) learnNumbering(s *sample, firstIndex *int64) {
	appends := s.of(wire.Append, 0)
	// empty is the previous index of an append that starts the log.
	empty := emptyIndex(s, appends)
	if firstIndex != nil {
		empty = *firstIndex - 1
	}
	h.dialect.Shift = wire.Shifts{Prev: -empty, Last: -empty, Commit: -empty, Match: -empty, Entry: -empty}
	h.learnPositions(appends, empty)
	h.learnCommit(appends, empty)
	h.learnMatch(s.of(wire.AppendReply, wire.HasIndex), appends)
	if votes := s.of(wire.Vote, wire.HasIndex); len(votes) > 0 && votes[0].LogTerm <= 0 {
		// One more or less than the previous index is either another numbering, or a special value for an empty log.
		switch votes[0].Index - empty {
		case 0:
			if h.votesMissTheirLogs(s) {
				h.dialect.LastIndexInexact = true
				h.dialect.Shift.Last++
				h.notes = append(h.notes, "last_log_index is taken to be exact or one too low: it did not fit prev_log_index")
			}
		case 1:
			h.dialect.LastIndexInexact = true
		case -1:
			h.dialect.LastIndexInexact = true
			h.dialect.Shift.Last++
		default:
			h.drop(wire.Vote, wire.HasIndex, "last_log_index is ignored: it does not fit the empty log of a first election")
			h.dropped[wire.PreVote] |= wire.HasIndex
		}
	}
}

// votesMissTheirLogs reports whether candidates with entries were seen, and none named the end of the appends that it
// had sent or been sent. An empty log hides that habit, as in max(len(log)-1, 0) beside a previous index that counts.
func (h *habits) votesMissTheirLogs(s *sample) bool {
	ends := map[raft.NodeID]int64{}
	missed := false
	for i := range s.messages {
		switch m := &s.messages[i]; {
		case m.Kind == wire.Append && len(m.Entries) > 0:
			ends[m.From], ends[m.To] = max(ends[m.From], h.end(m)), max(ends[m.To], h.end(m))
		case m.Kind == wire.Vote && m.Has.All(wire.HasIndex) && m.LogTerm > 0:
			if end, known := ends[m.From]; known && m.Index == end {
				return false
			} else if known {
				missed = true
			}
		}
	}
	return missed && !h.dropped[wire.Append].All(wire.HasIndex)
}

// emptyIndex returns the index before the first entry: -1, 0, or 1 after a dummy entry in a log that starts at 1.
// Appends with entries are the best evidence, because some heartbeats carry placeholders.
func emptyIndex(s *sample, appends []*wire.Message) int64 {
	var withEntries, firstEntries, heartbeats, votes []int64
	for _, m := range appends {
		switch {
		case m.Has.All(wire.HasIndex) && m.LogTerm <= 0 && len(m.Entries) > 0:
			withEntries = append(withEntries, m.Index)
		case m.Has.All(wire.HasIndex) && m.LogTerm <= 0:
			heartbeats = append(heartbeats, m.Index)
		case !m.Has.All(wire.HasIndex) && len(m.Entries) > 0 && m.Entries[0].Has.All(wire.HasIndex):
			firstEntries = append(firstEntries, m.Entries[0].Index-1)
		}
	}
	for _, m := range s.of(wire.Vote, wire.HasIndex) {
		if m.LogTerm <= 0 {
			votes = append(votes, m.Index)
		}
	}
	for _, evidence := range [][]int64{withEntries, firstEntries, heartbeats, votes} {
		evidence = slices.DeleteFunc(evidence, func(n int64) bool { return n < -1 || n > 1 })
		if len(evidence) > 0 {
			return slices.Min(evidence)
		}
	}
	return 0
}

// learnPositions decides where an append's entries belong: after the previous index, or at the start of the log.
func (h *habits) learnPositions(appends []*wire.Message, empty int64) {
	appends = slices.DeleteFunc(slices.Clone(appends), func(m *wire.Message) bool { return len(m.Entries) == 0 })
	if len(appends) == 0 {
		return
	}
	first := appends[0]
	grows := slices.ContainsFunc(appends, func(m *wire.Message) bool { return len(m.Entries) > len(first.Entries) })
	moves := slices.ContainsFunc(appends, func(m *wire.Message) bool { return m.Index != first.Index })
	if grows && (moves || !first.Has.All(wire.HasIndex)) && consistent(appends, func(*wire.Message) int64 { return 0 }) {
		h.dialect.WholeLog = true
		h.droppedFromEntries |= wire.HasIndex
		h.notes = append(h.notes, "every append with entries carries the whole log")
		return
	}
	appends = slices.DeleteFunc(appends, func(m *wire.Message) bool {
		return !m.Has.All(wire.HasIndex) || m.Index < empty
	})
	if !consistent(appends, func(m *wire.Message) int64 { return m.Index }) {
		h.drop(wire.Append, wire.HasIndex|wire.HasLogTerm|wire.HasCommit,
			"log positions are ignored: without any fault, one leader sent different entries after the same prev_log_index")
		h.dropped[wire.Heartbeat] |= wire.HasCommit
		h.droppedFromEntries |= wire.HasIndex
		return
	}
	var offsets []int64
	for _, m := range appends {
		for i, e := range m.Entries {
			offsets = append(offsets, e.Index-(m.Index+1+int64(i)))
		}
	}
	// Where the previous index gives the position, an entry's own index matters only if it could contradict that.
	if slices.ContainsFunc(offsets, func(n int64) bool { return n != 0 }) {
		h.droppedFromEntries |= wire.HasIndex
	}
}

// consistent reports whether each leader sent one entry per position, if the entries follow the given index.
func consistent(appends []*wire.Message, previous func(*wire.Message) int64) bool {
	type position struct {
		leader      raft.NodeID
		term, index int64
	}
	sent := map[position]wire.Entry{}
	for _, m := range appends {
		for i, e := range m.Entries {
			at := position{m.From, m.Term, previous(m) + int64(i)}
			if earlier, ok := sent[at]; ok && (earlier.Digest != e.Digest || earlier.Term != e.Term) {
				return false
			}
			sent[at] = e
		}
	}
	return true
}

// end returns the last index of an append, in the numbering of its previous index.
func (h *habits) end(m *wire.Message) int64 {
	switch n := int64(len(m.Entries)); {
	case n > 0 && h.dialect.WholeLog:
		return n - h.dialect.Shift.Prev
	case n > 0 && !m.Has.All(wire.HasIndex):
		return m.Entries[n-1].Index
	default:
		return m.Index + n
	}
}

// learnCommit decides whether the commit index is numbered like the previous index. If their initial values differ,
// the value at which it settles decides.
func (h *habits) learnCommit(appends []*wire.Message, empty int64) {
	var commits []int64
	last := empty
	for _, m := range appends {
		if m.Has.All(wire.HasCommit) && m.Commit >= -1 {
			commits = append(commits, m.Commit)
		}
		if len(m.Entries) > 0 {
			last = max(last, h.end(m))
		}
	}
	if len(commits) == 0 || h.dropped[wire.Append].All(wire.HasCommit) {
		return
	}
	initial, highest := slices.Min(commits), slices.Max(commits)
	switch {
	case initial == empty, initial == 0 && empty == 1:
	case initial == empty+1 && highest == last+1:
		h.dialect.Shift.Commit--
	case initial < empty && highest == last:
	default:
		h.drop(wire.Append, wire.HasCommit, "leader_commit is ignored: it is not numbered like prev_log_index")
		h.dropped[wire.Heartbeat] |= wire.HasCommit
	}
}

// learnMatch verifies that the match index of each separate reply is the end of an append to that follower.
func (h *habits) learnMatch(replies, appends []*wire.Message) {
	type end struct {
		follower raft.NodeID
		index    int64
	}
	ends := map[end]bool{}
	for _, m := range appends {
		ends[end{m.To, h.end(m)}] = true
	}
	for _, offset := range []int64{0, 1, -1} {
		if !slices.ContainsFunc(replies, func(m *wire.Message) bool { return !ends[end{m.From, m.Index - offset}] }) {
			h.dialect.Shift.Match -= offset
			return
		}
	}
	h.drop(wire.AppendReply, wire.HasIndex, "match_index is ignored: it is not the last index of an append")
}
