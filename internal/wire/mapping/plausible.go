package mapping

import (
	"fmt"
	"maps"
	"slices"

	"raftsim/internal/util/lists"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// This file tests whether a field can mean what wire.fields says. A counter that is taken for `success`, for example,
// would make every run of a healthy cluster fail.

// VerifyFields returns an error if a name in wire.fields makes the settled cluster look broken. It also withdraws the
// suggestions that would, and adopts the certain ones. It does nothing unless [Mapper.MarkSettled] was called.
func (m *Mapper) VerifyFields() error {
	if m.sample.settled == 0 {
		return nil
	}
	for r := range roles {
		key := roleNames[r].key
		name := m.options.Fields[key]
		if name == "" || name == none {
			continue
		}
		if problem := m.sample.contradiction(r); problem != "" {
			return fmt.Errorf("wire.fields takes %s for %s, but then %s; %s", name, key, problem, m.correction(r))
		}
	}
	m.guessFields()
	for kind := range m.seen.kinds {
		candidates := &m.seen.kinds[kind].candidates
		for r := range roles {
			candidates[r] = slices.DeleteFunc(slices.Clone(candidates[r]), func(name string) bool {
				return m.replay(r, name).contradiction(r) != ""
			})
		}
	}
	return nil
}

// correction says how to change a line of wire.fields that does not fit.
func (m *Mapper) correction(r role) string {
	for _, s := range m.selections {
		if s.role == r && len(s.values) > 0 {
			return fmt.Sprintf("it is compared with %q, and its values were %.40q", s.is, s.values)
		}
	}
	return "name another field or remove the line"
}

// replay returns the sample that the recorded input gives if a field has a role.
func (m *Mapper) replay(r role, name string) *sample {
	options := m.options
	options.Fields = map[string]string{}
	maps.Copy(options.Fields, m.options.Fields)
	options.Fields[roleNames[r].key] = name
	return m.replayWith(options, m.seen.guessed)
}

func (m *Mapper) replayWith(options Options, guessed [roles]string) *sample {
	other := New(options)
	other.useGuesses(guessed)
	for i := range m.sample.records {
		if i == m.sample.idleRecord {
			other.MarkIdle()
		}
		if _, err := other.Map(m.sample.records[i].link, &m.sample.records[i].record); err != nil {
			return other.sample
		}
	}
	if m.sample.idleRecord < len(m.sample.records) {
		other.MarkSettled(m.sample.writes)
	}
	return other.sample
}

// contradiction says how the values of a role contradict a cluster that has one leader and is idle, or returns "".
func (s *sample) contradiction(r role) string {
	idle := s.idlePeriod()
	index := func(m *wire.Message) int64 { return m.Index }
	logTerm := func(m *wire.Message) int64 { return m.LogTerm }
	switch r {
	case success:
		// Until the field has appeared, its absence does not count as false.
		replies := pick(s.faultFree(), 0, wire.AppendReply)
		first := slices.IndexFunc(replies, func(m *wire.Message) bool { return m.Has.All(wire.HasOK) })
		if first >= 0 && len(pick(s.faultFree(), wire.HasOK, wire.AppendReply)) < len(replies)-first {
			return "some replies have a value that is neither true nor false"
		}
		if allNegative(pick(idle, wire.HasOK, wire.AppendReply)) {
			return "the followers of an idle, fault-free cluster reject every append"
		}
	case voteGranted:
		if allNegative(pick(s.faultFree(), wire.HasOK, wire.VoteReply)) {
			return "a fault-free cluster has elected its leader without a single vote"
		}
	case term:
		return drift(pick(idle, wire.HasTerm, wire.Append, wire.Heartbeat), func(m *wire.Message) int64 { return m.Term })
	case leaderCommit:
		commits := pick(idle, wire.HasCommit, wire.Append, wire.Heartbeat)
		return drift(commits, func(m *wire.Message) int64 { return m.Commit })
	case prevLogIndex:
		return drift(pick(idle, wire.HasIndex, wire.Append), index)
	case matchIndex:
		return drift(pick(idle, wire.HasIndex, wire.AppendReply), index)
	case prevLogTerm:
		if laterTerm(pick(s.faultFree(), wire.HasLogTerm, wire.Append)) {
			return "a leader has entries of a later term than its own"
		}
		return drift(pick(idle, wire.HasLogTerm, wire.Append), logTerm)
	case lastLogTerm:
		if laterTerm(pick(s.messages, wire.HasLogTerm, wire.Vote)) {
			return "a candidate has entries of a later term than its own"
		}
	case entryTerm:
		for _, m := range pick(s.faultFree(), wire.HasTerm, wire.Append) {
			if slices.ContainsFunc(m.Entries, func(e wire.Entry) bool { return e.Term > m.Term }) {
				return "a leader has entries of a later term than its own"
			}
		}
	}
	return ""
}

func allNegative(replies []*wire.Message) bool {
	return len(replies) > 0 && !slices.ContainsFunc(replies, func(m *wire.Message) bool { return m.OK })
}

func laterTerm(messages []*wire.Message) bool {
	return slices.ContainsFunc(messages, func(m *wire.Message) bool { return m.LogTerm > m.Term })
}

// drift describes a number that keeps changing on one link, or returns "". A single change may be a late update.
func drift(messages []*wire.Message, number func(*wire.Message) int64) string {
	seen := map[[2]raftdef.NodeID][]int64{}
	for _, m := range messages {
		link := [2]raftdef.NodeID{m.From, m.To}
		seen[link] = lists.AppendNew(seen[link], number(m))
		if values := seen[link]; len(values) > 2 {
			return fmt.Sprintf("it keeps changing in an idle cluster: %d, %d, %d", values[0], values[1], values[2])
		}
	}
	return ""
}
