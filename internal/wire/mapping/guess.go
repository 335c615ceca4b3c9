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
	for _, kind := range codedKinds {
		m.guessOutcome(kind)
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

var (
	consentWords   = regexp.MustCompile(`agree|grant|accept|approv|support|suc`)
	candidacyWords = regexp.MustCompile(`^(elect(ion)?|campaign|cand(idates?)?|vote|req(uest)?|new|cur(rent)?)+term$`)
)

// guessOutcome adopts the only boolean of a reply, if its name speaks of consent and the settled leader was told true.
func (m *Mapper) guessOutcome(kind wire.Kind) {
	k, r := &m.seen.kinds[kind], outcomeRole(kind)
	if k.fields[r] != "" || m.options.Fields[roleNames[r].key] != "" {
		return
	}
	guessed := m.seen.guessed
	booleans := slices.DeleteFunc(slices.Clone(k.candidates[r]), func(name string) bool {
		guessed[r] = name // unlike a name in wire.fields, this matches no number
		return len(pick(m.replayWith(m.options, guessed).messages, wire.HasOK, kind)) == 0
	})
	if len(booleans) != 1 || !consentWords.MatchString(fold(booleans[0])) {
		return
	}
	guessed[r] = booleans[0]
	s := m.replayWith(m.options, guessed)
	if len(s.messages) != len(m.sample.messages) || !s.consents(kind) {
		return
	}
	m.sample.messages, m.sample.coded = s.messages, s.coded
	k.fields[r], k.zeroMeansNo, m.seen.guessed = guessed[r], true, guessed
	m.useGuesses(guessed)
}

// consents reports whether most of the replies to the settled leader in its term say yes. The votes of rival
// candidates do not count, because they must refuse.
func (s *sample) consents(kind wire.Kind) bool {
	idle := pick(s.idlePeriod(), 0, wire.Append, wire.Heartbeat)
	if len(idle) == 0 || s.contradiction(outcomeRole(kind)) != "" {
		return false
	}
	leader, term, balance := idle[0].From, idle[0].Term, 0
	votes := pick(s.faultFree(), 0, wire.Vote)
	for _, m := range pick(s.faultFree(), 0, kind) {
		campaigns := func(v *wire.Message) bool { return v.From == m.From && v.Term == term }
		switch {
		case m.To != leader || m.Request == nil || m.Request.Term != term:
		case kind == wire.VoteReply && slices.ContainsFunc(votes, campaigns):
		case m.OK:
			balance++
		default:
			balance--
		}
	}
	return balance > 0
}

// candidateTerm returns the only term of a vote request whose name speaks of the candidacy alone, or nil. This
// cannot wait for the idle period, because the first leader would seem not to be elected.
func (x *extraction) candidateTerm() (found *field) {
	if x.kind != wire.Vote && x.kind != wire.PreVote {
		return nil
	}
	for i, f := range x.fields {
		if !candidacyWords.MatchString(f.key) || !isInteger(f.value) ||
			slices.Contains(x.mapper.names[lastLogTerm], f.key) {
			continue
		}
		if found != nil {
			return nil
		}
		found = &x.fields[i]
	}
	return found
}
