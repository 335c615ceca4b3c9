package check

import (
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// cluster plays a hand-written exchange among three nodes. Each report is one event.
type cluster struct {
	*Checker
	now    uint64
	codes  []string
	fields []failure.Fields
}

func fullDialect() *wire.Dialect {
	d := &wire.Dialect{EntryFields: ^wire.Fields(0), Paired: true}
	for kind := range d.Fields {
		d.Fields[kind] = d.EntryFields
	}
	return d
}

func newCluster() *cluster {
	c := &cluster{}
	c.Checker = New(Config{Voters: 3, Dialect: fullDialect()})
	c.Report = func(k *failure.Kind, f failure.Fields, _ ...raftdef.NodeID) {
		c.codes, c.fields = append(c.codes, k.Code), append(c.fields, f)
	}
	return c
}

func (c *cluster) send(m *wire.Message) *wire.Message {
	c.now++
	c.Dialect.Normalize(m)
	c.Sent(c.now, m)
	return m
}

func (c *cluster) pass(m *wire.Message) *wire.Message {
	c.send(m)
	c.now++
	c.Delivered(c.now, m)
	return m
}

func (c *cluster) restart(id raftdef.NodeID) {
	c.now++
	c.Restarted(c.now, id)
}

const located = wire.HasTerm | wire.HasIndex | wire.HasLogTerm

func ask(from, to raftdef.NodeID, term, last, lastTerm int64) *wire.Message {
	return &wire.Message{Kind: wire.Vote, From: from, To: to, Has: located, Term: term, Index: last, LogTerm: lastTerm}
}

// appends builds an append with one entry for each of terms.
func appends(from, to raftdef.NodeID, term, prev, prevTerm, commit int64, terms ...int64) *wire.Message {
	m := &wire.Message{
		Kind: wire.Append, From: from, To: to, Has: located | wire.HasCommit | wire.HasEntries,
		Term: term, Index: prev, LogTerm: prevTerm, Commit: commit,
	}
	for _, t := range terms {
		m.Entries = append(m.Entries, wire.Entry{Has: wire.HasTerm | wire.HasDigest, Term: t})
	}
	return m
}

// command gives the first entry of an append another command, and no term if termless.
func command(m *wire.Message, digest uint64, termless bool) *wire.Message {
	if m.Entries[0].Digest = digest; termless {
		m.Entries[0].Has = wire.HasDigest
	}
	return m
}

func answer(q *wire.Message, ok bool) *wire.Message {
	return &wire.Message{
		Kind: q.Kind + 1, From: q.To, To: q.From, Has: wire.HasTerm | wire.HasOK, Term: q.Term, OK: ok, Request: q,
	}
}

// granted delivers a request and a successful reply.
func (c *cluster) granted(q *wire.Message) { c.pass(answer(c.pass(q), true)) }

// replicated elects n1 in term 1, which gives two entries to n2.
func (c *cluster) replicated() {
	c.granted(ask(1, 2, 1, 0, 0))
	c.granted(appends(1, 2, 1, 0, 0, 0, 1, 1))
}

// TestRules plays each exchange twice. The correct variant differs in one respect, and must pass.
func TestRules(t *testing.T) {
	pick := func(bug bool, wrong, right int64) int64 {
		if bug {
			return wrong
		}
		return right
	}
	for _, test := range []struct {
		name, code string
		play       func(c *cluster, bug bool)
	}{
		{"second leader", "two-leaders", func(c *cluster, bug bool) {
			c.replicated()
			c.Erased(2)
			term := pick(bug, 1, 2)
			c.granted(ask(3, 2, term, 0, 0))
			c.send(appends(3, 2, term, 0, 0, 0))
		}},
		{"vote that was sent but not delivered", "minority-leader", func(c *cluster, bug bool) {
			if vote := c.send(answer(c.pass(ask(1, 2, 1, 0, 0)), true)); !bug {
				c.Delivered(c.now, vote)
			}
			c.send(appends(1, 2, 1, 0, 0, 0))
		}},
		{"membership change that the messages hide", "minority-leader", func(c *cluster, bug bool) {
			if !bug {
				c.MembersChanging()
			}
			c.send(appends(1, 2, 1, 0, 0, 0))
		}},
		{"second vote", "two-votes", func(c *cluster, bug bool) {
			c.granted(ask(1, 2, 1, 0, 0))
			c.pass(answer(c.pass(ask(3, 2, 1, 0, 0)), bug))
		}},
		{"candidate votes for another", "two-votes", func(c *cluster, bug bool) {
			if c.send(ask(2, 1, 1, 0, 0)); !bug {
				c.restart(2) // its own vote need not have been durable
			}
			c.granted(ask(3, 2, 1, 0, 0))
		}},
		{"second vote after a restart", "two-votes-across-restart", func(c *cluster, bug bool) {
			c.Dialect.Volatile = !bug
			c.granted(ask(1, 2, 1, 0, 0))
			c.restart(2)
			c.granted(ask(3, 2, 1, 0, 0))
		}},
		{"vote for a shorter log", "vote-for-stale-log", func(c *cluster, bug bool) {
			c.replicated()
			c.pass(appends(1, 3, 1, 0, 0, 0, 1, 1))
			c.granted(ask(3, 2, 2, pick(bug, 1, 2), 1))
		}},
		{"candidate claims too much", "claimed-unreceived-entry", func(c *cluster, bug bool) {
			c.replicated()
			c.send(ask(2, 3, 2, pick(bug, 3, 2), 1))
		}},
		{"vote after a later leader may have truncated", "vote-for-stale-log", func(c *cluster, bug bool) {
			c.replicated()
			c.MembersChanging()
			if m := c.send(appends(3, 2, 2, 0, 0, 0, 2)); !bug {
				c.Delivered(c.now, m)
			}
			c.granted(ask(4, 2, 3, 0, 0))
		}},
		{"vote for a shorter log after a restart", "vote-for-stale-log-after-restart", func(c *cluster, bug bool) {
			c.replicated()
			if c.restart(2); !bug {
				c.Erased(2)
			}
			c.granted(ask(3, 2, 2, 0, 0))
		}},
		{"leader changes an entry's term", "sent-two-logs", func(c *cluster, bug bool) {
			c.replicated()
			c.granted(ask(2, 1, 2, 2, 1))
			c.send(appends(2, 1, 2, pick(bug, 1, 2), 1, 0, 2))
		}},
		{"leader changes a command", "sent-two-commands", func(c *cluster, bug bool) {
			c.replicated()
			c.send(command(appends(1, 3, 1, 0, 0, 0, 1), uint64(pick(bug, 7, 0)), false))
		}},
		{"next leader changes a command", "entries-differ", func(c *cluster, bug bool) {
			c.replicated()
			c.granted(ask(2, 1, 2, 2, 1))
			c.send(command(appends(2, 3, 2, 0, 0, 0, 1), uint64(pick(bug, 7, 0)), false))
		}},
		{"same entry after another prefix", "sent-different-prefix", func(c *cluster, bug bool) {
			c.MembersChanging()
			c.send(appends(1, 2, 3, 1, 1, 0, 3))
			c.send(appends(2, 3, 4, 1, pick(bug, 2, 1), 0, 3))
		}},
		{"append after an entry that never arrived", "accepted-without-previous", func(c *cluster, bug bool) {
			c.replicated()
			if !bug {
				c.pass(appends(1, 3, 1, 0, 0, 0, 1, 1)) // the reply is lost
			}
			c.granted(appends(1, 3, 1, 2, 1, 0, 1))
		}},
		{"heartbeat accepted without a check", "accepted-without-previous", func(c *cluster, bug bool) {
			c.replicated()
			c.granted(appends(1, 3, 1, 2, 1, 0, []int64{1}[:pick(bug, 1, 0)]...))
		}},
		{"one-way acknowledgement of too much", "acknowledged-unsent", func(c *cluster, bug bool) {
			c.replicated()
			ack := answer(c.pass(appends(1, 2, 1, 2, 1, 0, 1)), true)
			ack.Request, ack.Index, ack.Has = nil, pick(bug, 4, 3), ack.Has|wire.HasIndex
			c.send(ack)
		}},
		{"commit beyond the acknowledgements", "not-acknowledged", func(c *cluster, bug bool) {
			c.replicated()
			c.send(answer(c.pass(appends(1, 2, 1, 2, 1, 0, 1)), true))
			c.send(appends(1, 3, 1, 3, 1, pick(bug, 3, 2)))
		}},
		{"commit by one side of a joint configuration", "not-acknowledged", func(c *cluster, bug bool) {
			c.Dialect.ShowsMembers = true
			c.replicated()
			joint := appends(1, 2, 1, 2, 1, 2, 1)
			joint.Entries[0].Configuration = true
			joint.Entries[0].Members = &wire.Members{Voters: []raftdef.NodeID{1, 4, 5}, Outgoing: []raftdef.NodeID{1, 2, 3}}
			if c.granted(joint); !bug {
				c.granted(appends(1, 4, 1, 0, 0, 2, 1, 1, 1))
			}
			final := appends(1, 2, 1, 3, 1, 3, 1)
			final.Entries[0].Configuration, final.Entries[0].Members = true, &wire.Members{Voters: []raftdef.NodeID{1, 2}}
			c.send(final)
		}},
		{"figure 8", "earlier-term", func(c *cluster, bug bool) {
			c.granted(ask(1, 2, 1, 0, 0))
			c.send(appends(1, 2, 1, 0, 0, 0, 1))
			c.granted(ask(1, 2, 3, 1, 1))
			if c.granted(appends(1, 2, 3, 0, 0, 0, 1)); !bug {
				c.granted(appends(1, 3, 3, 0, 0, 0, 1)) // every voter has it
			}
			c.send(appends(1, 2, 3, 1, 1, 1))
		}},
		{"leader with a short log", "elected-with-short-log", func(c *cluster, bug bool) {
			c.replicated()
			c.Erased(2)
			c.pass(appends(1, 3, 1, 0, 0, 0, 1))
			c.granted(ask(3, 2, 2, 1, 1))
			c.send(appends(3, 2, 2, 1, 1, 0))
			c.send(appends(1, 3, 1, 2, 1, pick(bug, 2, 1))) // written late
		}},
		{"committed entry replaced", "replaced", func(c *cluster, bug bool) {
			c.replicated()
			c.send(appends(1, 3, 1, 2, 1, pick(bug, 2, 1)))
			c.MembersChanging()
			c.send(appends(3, 2, 2, 1, 1, 0, 2))
		}},
		{"committed command replaced, without terms", "command-replaced", func(c *cluster, bug bool) {
			c.MembersChanging()
			c.send(command(appends(1, 2, 1, 0, 0, pick(bug, 1, 0), 0), 7, true))
			c.send(command(appends(3, 2, 2, 0, 0, 0, 0), 8, true))
		}},
		{"term after a restart", "term-forgotten", func(c *cluster, bug bool) {
			c.granted(ask(1, 2, 5, 0, 0))
			c.restart(2)
			c.send(ask(2, 3, pick(bug, 1, 6), 0, 0))
		}},
		{"old term with a new entry", "sent-entry-from-later-term", func(c *cluster, bug bool) {
			c.replicated()
			c.send(appends(1, 3, 1, 2, 1, 0, pick(bug, 2, 1)))
		}},
		{"old term with a new previous entry", "sent-entry-from-later-term", func(c *cluster, bug bool) {
			c.replicated()
			c.send(appends(1, 3, 1, 3, pick(bug, 2, 1), 0))
		}},
		{"earlier term accepted", "answered-in-earlier-term", func(c *cluster, bug bool) {
			c.replicated()
			late := appends(1, 2, 1, 2, 1, 0, 1)
			if !bug {
				c.pass(late) // the reply may have been built before the next term
			}
			c.send(ask(2, 3, 2, 2, 1))
			c.send(answer(c.pass(late), true))
		}},
		{"campaign without acknowledged entries", "entry-forgotten", func(c *cluster, bug bool) {
			c.replicated()
			c.restart(2)
			c.send(ask(2, 3, 2, pick(bug, 1, 2), 1))
		}},
		{"rejection of an acknowledged entry", "entry-forgotten", func(c *cluster, bug bool) {
			c.FaultyDisks = !bug
			c.replicated()
			c.restart(2)
			c.send(answer(c.pass(appends(1, 2, 1, 2, 1, 2, 1)), false))
		}},
		{"rejection after a disk error of an earlier boot", "entry-forgotten", func(c *cluster, bug bool) {
			c.replicated()
			DiskFailed(c.Checker, 2)
			c.restart(2)
			DiskFailed(c.Checker, raftdef.NodeID(pick(bug, 3, 2)))
			c.send(answer(c.pass(appends(1, 2, 1, 2, 1, 2, 1)), false))
		}},
		{"rejection that may be due to the term", "entry-forgotten", func(c *cluster, bug bool) {
			c.replicated()
			c.restart(2)
			rejection := answer(c.pass(appends(1, 2, 1, 2, 1, 2, 1)), false)
			if !bug {
				rejection.Has = wire.HasOK
			}
			c.send(rejection)
		}},
		{"rejection that may be due to compaction", "entry-forgotten", func(c *cluster, bug bool) {
			c.replicated()
			c.pass(appends(1, 2, 1, 2, 1, pick(bug, 0, 2)))
			c.restart(2)
			c.send(answer(c.pass(appends(1, 2, 1, 1, 1, 2, 1)), false))
		}},
		{"log shrinks", "entry-deleted", func(c *cluster, bug bool) {
			c.replicated()
			rejection := answer(c.pass(appends(1, 2, 1, 5, 1, 0)), false)
			rejection.LastIndex, rejection.Has = pick(bug, 1, 2), rejection.Has|wire.HasLastIndex
			c.send(rejection)
		}},
	} {
		t.Run(test.name, func(t *testing.T) {
			correct, broken := newCluster(), newCluster()
			test.play(correct, false)
			require.Empty(t, correct.codes)
			test.play(broken, true)
			require.NotEmpty(t, broken.codes)
			require.Equal(t, test.code, broken.codes[0])
		})
	}
}

func TestTwoLeadersComeWithBothElections(t *testing.T) {
	c := newCluster()
	c.granted(ask(1, 2, 1, 0, 0))     // sent in events 1 and 3
	c.send(appends(1, 2, 1, 0, 0, 0)) // 5
	c.granted(ask(3, 2, 1, 0, 0))     // 6 and 8
	c.send(appends(3, 2, 1, 0, 0, 0)) // 10
	require.Equal(t, []string{"two-votes", "two-leaders"}, c.codes)
	require.Equal(t, []uint64{1, 3, 5, 6, 8, 10}, c.fields[1].Events)
}

func TestAppendWithoutRecognizedPositionMayConfirmAnything(t *testing.T) {
	c := newCluster()
	c.Dialect.Fields[wire.Append] &^= wire.HasIndex
	c.replicated()
	c.send(appends(1, 2, 1, 0, 0, 9))
	require.Empty(t, c.codes)
}

func TestCoverageNamesMissingFields(t *testing.T) {
	d := fullDialect()
	for _, rule := range Coverage(d) {
		require.Empty(t, rule.Missing)
		require.NotNil(t, failure.Lookup(rule.Check, rule.Code), rule.Code)
	}
	d.Fields[wire.Append] &^= wire.HasCommit
	d.Fields[wire.Heartbeat] = 0
	for _, rule := range Coverage(d) {
		if rule.Check == committedEntries || rule.Code == electedShort.Code || rule.Code == electedWithout.Code {
			require.Equal(t, []string{"leader_commit"}, rule.Missing)
		} else {
			require.Empty(t, rule.Missing)
		}
	}
}

func TestMemoryIsBounded(t *testing.T) {
	c := newCluster()
	batch := make([]int64, 20)
	for term := int64(1); term <= 2*maxTerms; term++ {
		last := (term - 1) * int64(len(batch))
		for i := range batch {
			batch[i] = term
		}
		c.granted(ask(1, 2, term, last, term-1))
		c.granted(appends(1, 2, term, last, term-1, last, batch...))
	}
	require.Empty(t, c.codes)
	require.Len(t, c.terms.list, maxTerms)
	require.Len(t, c.committed, maxSpans)
	require.LessOrEqual(t, len(c.entries.recent)+len(c.entries.old), maxEntries)
	require.LessOrEqual(t, len(c.node(2).inbox.ranges), maxRanges)
	require.Len(t, c.node(2).holdings, maxHistory)
}

func TestArbitraryMessagesDoNotPanic(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	number := func() int64 { return []int64{-404, -1, 0, 1, 2, 3, 4, 5, 1 << 60, unbounded}[r.IntN(10)] }
	violations := 0
	for range 300 {
		c := newCluster()
		var previous *wire.Message
		for range 100 {
			m := appends(raftdef.NodeID(1+r.IntN(4)), raftdef.NodeID(1+r.IntN(4)), number(), number(), number(), number(),
				[]int64{number(), number()}[:r.IntN(3)]...)
			m.Kind, m.Has, m.OK = wire.Kind(r.IntN(int(wire.Kinds))), wire.Fields(r.Uint32()|r.Uint32()), r.IntN(3) > 0
			if m.Kind.IsReply() && r.IntN(2) == 0 {
				m.Request = previous
			}
			if previous = c.pass(m); r.IntN(20) == 0 {
				c.restart(m.From)
			}
		}
		violations += len(c.codes)
	}
	require.NotZero(t, violations)
}

// A leader of four voters removes one, and commits with the remaining majority before any message shows the change.
// A snapshot of the committed entries repeats the old configuration, which must not make that look uncommitted.
func TestSnapshotDoesNotRenewItsConfiguration(t *testing.T) {
	c := newCluster()
	c.members, c.Dialect.ShowsMembers = newMembers(4), true
	c.granted(ask(1, 2, 1, 0, 0))
	c.granted(ask(1, 3, 1, 0, 0))
	c.MembersChanging()
	c.send(appends(1, 2, 1, 0, 0, 0, 1, 1))
	snapshot := func(index int64) *wire.Message {
		return &wire.Message{
			Kind: wire.Snapshot, From: 1, To: 3, Has: located, Term: 1, Index: index, LogTerm: 1,
			Members: &wire.Members{Voters: []raftdef.NodeID{1, 2, 3, 4}},
		}
	}
	c.noteMembers(snapshot(2))
	c.granted(appends(1, 2, 1, 0, 0, 0, 1, 1))
	c.send(snapshot(2))
	require.Empty(t, c.codes)

	c.send(appends(1, 2, 1, 2, 1, 3, 1))
	require.Equal(t, []string{"not-acknowledged"}, c.codes)
}
