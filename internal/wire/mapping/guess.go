package mapping

import (
	"regexp"
	"slices"

	"raftsim/internal/wire"
)

// This file recognizes a field that has none of the usual names, such as IndexBeforeNewEntries. Its words only suggest
// a role. It must also be the only such field, and have the role's value throughout the idle period.

// guess gives the words of a role in an append, and tests the appends that result from a name.
type guess struct {
	role  role
	words *regexp.Regexp
	fits  func(heartbeat *wire.Message, log sentLog) bool
}

// sentLog describes the entries of the fault-free run.
type sentLog struct {
	// length counts the distinct entries, and lastTerm is the term of the append that carried the last.
	length, lastTerm int64
	last             wire.Entry
}

// near allows for the numberings that [habits.learnNumbering] tells apart.
func (l sentLog) near(index int64) bool {
	return index > 0 && l.length-1 <= index && index <= l.length+1
}

var guesses = []guess{
	{prevLogIndex, regexp.MustCompile(`(pre|prior|before).*index|index.*(pre|prior|before)`),
		func(m *wire.Message, l sentLog) bool { return l.near(m.Index) }},
	{prevLogTerm, regexp.MustCompile(`(pre|prior|before).*term|term.*(pre|prior|before)`),
		func(m *wire.Message, l sentLog) bool { return m.LogTerm == l.lastTerm }},
	{leaderCommit, regexp.MustCompile(`commit`), func(m *wire.Message, l sentLog) bool { return l.near(m.Commit) }},
	{entryTerm, regexp.MustCompile(`term`), func(_ *wire.Message, l sentLog) bool { return l.last.Term == l.lastTerm }},
}

// guessFields adopts the names that pass their tests, and reads the sample again with them.
func (m *Mapper) guessFields() {
	k := &m.seen.kinds[wire.Append]
	for _, g := range guesses {
		if k.fields[g.role] != "" || m.options.Fields[roleNames[g.role].key] != "" {
			continue
		}
		names := slices.DeleteFunc(slices.Clone(k.candidates[g.role]), func(name string) bool {
			return slices.Contains(k.fields[:], name) || !g.words.MatchString(fold(name)) ||
				!g.holds(m.replay(g.role, name), len(m.sample.messages))
		})
		if len(names) != 1 {
			continue
		}
		m.sample.messages = m.replay(g.role, names[0]).messages
		k.fields[g.role], m.seen.guessed[g.role] = names[0], names[0]
		m.useGuesses(m.seen.guessed)
	}
}

// holds reports whether a replayed sample is complete, and confirms the guess.
func (g guess) holds(s *sample, messages int) bool {
	log, idle := s.entriesSent(), pick(s.idlePeriod(), 0, wire.Append)
	return len(s.messages) == messages && log.length > 0 && len(idle) > 0 && s.contradiction(g.role) == "" &&
		!slices.ContainsFunc(idle, func(m *wire.Message) bool { return !g.fits(m, log) })
}

func (s *sample) entriesSent() (l sentLog) {
	seen := map[uint64]bool{}
	for _, m := range pick(s.faultFree(), 0, wire.Append) {
		for _, e := range m.Entries {
			if !seen[e.Digest] {
				seen[e.Digest], l = true, sentLog{l.length + 1, m.Term, e}
			}
		}
	}
	return l
}

func (m *Mapper) useGuesses(names [roles]string) {
	for r, name := range names {
		m.names[r] = appendNew(m.names[r], fold(name))
	}
}
