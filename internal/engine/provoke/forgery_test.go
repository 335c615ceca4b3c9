package provoke

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/checker"
	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/internal/wire/check"
	"raftsim/raft"
)

// checkedStory returns a story with wire checks, in which n1 leads term 1, and has committed two entries with n2.
func checkedStory(t *testing.T, paired bool) *story {
	s, dialect := newStory(), &wire.Dialect{EntryFields: wire.HasTerm, Paired: paired}
	const located = wire.HasTerm | wire.HasIndex | wire.HasLogTerm
	dialect.Fields[wire.Vote], dialect.Fields[wire.PreVote] = located, located
	dialect.Fields[wire.Append] = located | wire.HasCommit | wire.HasEntries
	dialect.Fields[wire.VoteReply], dialect.Fields[wire.AppendReply] = wire.HasTerm|wire.HasOK, wire.HasTerm|wire.HasOK
	if !paired {
		dialect.Fields[wire.AppendReply] |= wire.HasIndex
	}
	report := func(k *failure.Kind, _ failure.Fields, _ ...raft.NodeID) { t.Errorf("the story has %s", k.Code) }
	s.checker = check.New(check.Config{Voters: 3, Dialect: dialect, Report: report})
	s.recording = s.checker.Record()
	s.deliver(s.answer(s.vote(1, 2, 1, position{}), true))
	s.deliver(s.answer(s.entries(1, 2, 1, 0, 1, 1), true))
	s.send(&wire.Message{Kind: wire.Heartbeat, From: 1, To: 2, Has: wire.HasTerm | wire.HasCommit, Term: 1, Commit: 2})
	return s
}

// Each forgery acts on the last event of its story. In a near miss, the same answer is legal.
func TestForgedMessagesAndNearMisses(t *testing.T) {
	none, whole := position{}, position{1, 2}
	campaigns := func(s *story) { s.vote(2, 3, 2, whole) }
	replaced := func(s *story) {
		s.entries(1, 2, 1, 2, 1, 1)
		s.deliver(s.answer(s.vote(2, 3, 2, whole), true))
	}
	for name, c := range map[string]struct {
		wrong func(*forgery, *event)
		want  string
		tell  func(*story)
	}{
		"second vote": {(*forgery).grant, "two-votes", func(s *story) { s.deliver(s.vote(3, 1, 1, none)) }},
		"first vote":  {(*forgery).grant, "", func(s *story) { s.deliver(s.vote(2, 3, 2, whole)) }},
		"stale candidate": {(*forgery).elect, "elected-with-short-log", func(s *story) {
			s.deliver(s.vote(3, 2, 2, none))
		}},
		"stale pre-vote": {(*forgery).elect, "vote-for-stale-log", func(s *story) {
			s.deliver(s.preVote(3, 2, 1, none))
		}},
		"eligible candidate": {(*forgery).elect, "", func(s *story) { s.deliver(s.vote(2, 3, 2, whole)) }},
		"eligible pre-vote":  {(*forgery).elect, "", func(s *story) { s.deliver(s.preVote(2, 1, 1, whole)) }},
		"leads on": {(*forgery).lead, "minority-leader", func(s *story) {
			s.deliver(s.vote(2, 1, 2, whole))
		}},
		"leads the term that it won": {(*forgery).lead, "", func(s *story) { s.vote(1, 2, 2, whole) }},
		"outdated append": {(*forgery).accept, "answered-in-earlier-term|acknowledged-unsent", func(s *story) {
			campaigns(s)
			s.deliver(s.entries(1, 2, 1, 2, 1))
		}},
		"gap": {(*forgery).acceptEntries, "accepted-without-previous", func(s *story) {
			s.deliver(s.entries(1, 3, 1, 2))
		}},
		"no gap":               {(*forgery).acceptEntries, "", func(s *story) { s.deliver(s.entries(1, 2, 1, 2, 1)) }},
		"unacknowledged entry": {(*forgery).commitAll, "not-acknowledged", func(s *story) { s.entries(1, 2, 1, 2, 1) }},
		"acknowledged entries": {(*forgery).commitAll, "", func(s *story) {
			s.deliver(s.answer(s.vote(2, 3, 2, whole), true))
			s.deliver(s.entries(2, 1, 2, 2, 2))
		}},
		"inherited entry": {(*forgery).commitAcknowledged, "earlier-term", func(s *story) {
			s.deliver(s.answer(s.vote(1, 2, 2, position{1, 3}), true))
			s.deliver(s.answer(s.entries(1, 2, 2, 2, 1), true))
		}},
		"lost entry": {(*forgery).loseEntry, "entry-deleted", campaigns},
		"lost entry in a pre-vote": {(*forgery).loseEntry, "entry-deleted", func(s *story) {
			s.now += time.Second
			s.preVote(2, 3, 2, whole)
		}},
		"log not shown": {(*forgery).loseEntry, "", func(*story) {}},
		"kept suffix": {(*forgery).keepSuffix, "entry-deleted", func(s *story) {
			replaced(s)
			s.answer(s.entries(2, 1, 2, 2, 2), true)
			s.vote(1, 3, 3, position{2, 3})
		}},
		"lost term": {(*forgery).loseTerm, "term-forgotten", func(s *story) {
			replaced(s)
			s.checker.Restarted(0, 3)
			s.vote(3, 1, 3, none)
		}},
		"early answer": {(*forgery).answerEarly, "answered-before-commit", func(*story) {}},
	} {
		for _, paired := range []bool{true, false} {
			t.Run(name, func(t *testing.T) {
				s := checkedStory(t, paired)
				c.tell(s)
				s.paired = paired
				f := &forgery{trace: s.trace}
				c.wrong(f, s.latest())
				var codes []string
				for _, kind := range f.fired {
					codes = append(codes, kind.Code)
				}
				if c.want == "" {
					require.Empty(t, codes)
				} else {
					require.Regexp(t, c.want, codes)
				}
			})
		}
	}
}

func TestForgedReplyHasOnlyTheSubjectsFields(t *testing.T) {
	s := checkedStory(t, true)
	s.vote(2, 3, 2, position{1, 2})
	s.deliver(s.entries(1, 2, 1, 2, 1))
	require.Empty(t, tryMessage(newTester(s.driver(t)), "monotonic", (*forgery).accept, s.latest()))
	s.paired = false
	require.NotEmpty(t, tryMessage(newTester(s.driver(t)), "monotonic", (*forgery).accept, s.latest()))
}

func TestWritesNeedAClientOrTheirEntries(t *testing.T) {
	d := newTester(newStory().driver(t))
	d.AnsweredEarly = func() bool { return false }
	require.Contains(t, wrongRead(d, nil), "cannot read")
	require.Contains(t, earlyAnswer(d, nil), "not followed")
}

func TestWrongMessageMustFailTheRun(t *testing.T) {
	const safety, promises = "election-safety", "durable-promises"
	s := checkedStory(t, true)
	s.deliver(s.vote(2, 1, 2, position{1, 2}))
	d, asked := newTester(s.driver(t)), s.latest()
	campaign := s.Events(0)[asked.place-1]
	require.Empty(t, tryMessage(d, safety, (*forgery).lead, asked))
	require.Equal(t, overlooks(promises), tryMessage(d, promises, (*forgery).lead, asked))
	require.Equal(t, overlooks(promises), tryMessage(d, promises, (*forgery).loseEntry, nil))

	s.checker.MembersChanging()
	require.Contains(t, tryMessage(d, safety, (*forgery).lead, asked), "do not show the voters")
	require.Empty(t, tryMessage(d, promises, (*forgery).loseEntry, campaign))

	d.DisabledBy = func(k *failure.Kind, _ failure.Origin) string {
		return map[string]string{"entry-deleted": "x/y"}[k.Code]
	}
	require.Contains(t, tryMessage(d, promises, (*forgery).loseEntry, campaign), "x/y failed first")
	twoKinds := func(f *forgery, e *event) {
		f.fired = []*failure.Kind{failure.TwoVotes}
		f.loseEntry(e)
	}
	require.Empty(t, tryMessage(d, promises, twoKinds, campaign))
}

// follower returns a forgery for n2, in a cluster that has committed an entry of n1's term 1.
func follower(t *testing.T, properties ...string) *stateForgery {
	c, err := checker.New(3, properties)
	require.NoError(t, err)
	f := &stateForgery{checker: c, unusedTerm: 2, showsVotes: true}
	for _, id := range []raft.NodeID{1, 2} {
		f.Observation = checker.Observation{
			Node: id, Boot: 1, Term: 1, DurableTerm: 1, Vote: 1, DurableVote: 1, Commit: raft.Index(id - 1),
			LastIndex: 1, DurableIndex: 1, Changed: 1, Suffix: []raft.Entry{{Index: 1, Term: 1, Kind: raft.EntryCommand}},
		}
		require.Nil(t, c.Observe(f.at, &f.Observation))
	}
	for _, kind := range []checker.PromiseKind{checker.VotePromise, checker.EntryPromise} {
		require.Nil(t, c.Promised(f.at, checker.Promise{Kind: kind, Node: 2, To: 1, Term: 1, Index: 1}))
	}
	c.Received(f.at, &raft.Message{Kind: raft.MsgAppendEntries, From: 1, To: 2, Term: 1})
	f.Changed, f.Suffix = 0, nil
	return f
}

func TestMisstepsViolateTheirInvariants(t *testing.T) {
	for want, step := range map[*failure.Kind]misstep{
		failure.TwoVotes:            voteTwice,
		failure.TermFell:            leaveTerm,
		failure.MinorityLeader:      usualMisstep("election-safety"),
		failure.LeaderLacksEntry:    usualMisstep("leader-completeness"),
		failure.CommittedByMinority: usualMisstep("committed-entries"),
		failure.EntriesDiffer:       usualMisstep("log-matching"),
		failure.AckLost:             usualMisstep("durable-promises"),
	} {
		require.Same(t, want, follower(t, want.Check).take(step), want.Code)
		require.Nil(t, follower(t, "client-once").take(step), want.Code)

		f := follower(t, want.Check)
		f.showsVotes = false
		require.Equal(t, want == failure.TwoVotes || want == failure.MinorityLeader, f.take(step) == nil, want.Code)
	}
	require.NotNil(t, follower(t, "refinement").take(usualMisstep("monotonic")))
	require.Nil(t, follower(t, "monotonic").take(usualMisstep("monotonic")))
	require.Nil(t, follower(t, "monotonic").take(func(f *stateForgery) { f.LastIndex++ }), "a malformed report")

	f := follower(t, "monotonic")
	f.Commit = 0
	require.Nil(t, f.take(leaveTerm), "the report was wrong before the step")
}
