package invariants

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/raft/raftdef"
)

// isAsked has a client ask the node for a read, by request seq, in an event of its own.
func (n *fake) isAsked(seq uint64) {
	n.happens(0, func(*Observation) { n.of.c.AskedToRead(n.of.moment(), n.o.Node, 1, seq) })
}

// serves answers it within the event that is happening.
func (n *fake) serves(seq uint64) func(*Observation) {
	return func(*Observation) { n.of.c.Answered(n.o.Node, 1, seq) }
}

// round is a heartbeat of a leader whose log ends with its first entry, committed; answers is the answer to it.
func (n *fake) round(term raftdef.Term, round uint64) *raftdef.Message {
	m := n.tells(term, 1, 1, 1)
	m.Append.Round = round
	return m
}

func (n *fake) answers(term raftdef.Term, round uint64) *raftdef.Message {
	m := n.message(raftdef.MsgAppendReply, term)
	m.AppendReply = raftdef.AppendReply{Round: round} // a refusal is as good
	return m
}

// reading is a question where to read, when index is 0, or the answer.
func (n *fake) reading(term raftdef.Term, id uint64, index raftdef.Index) *raftdef.Message {
	m := n.message(raftdef.MsgReadIndex, term)
	if index != 0 {
		m.Kind = raftdef.MsgReadIndexReply
	}
	m.Read = raftdef.ReadIndex{ID: id, Index: index}
	return m
}

// applied is that leader with its first entry committed and applied.
func applied(n []*fake) {
	votesOnce(n)
	commitsFirst(n)
	n[1].takes(1, 0, 0, true)
	n[1].applies(1)
}

// behind is a follower, n4, that has the first entry and does not know that it is committed.
func behind(n []*fake) {
	n[4].stores(1, 1)
	n[4].follows(1)
	wordComes(n)
	n[4].takes(1, 0, 0, true)
}

// leadsNext is how n2 is elected in term 2, while n1 does not hear of it.
func leadsNext(n []*fake) {
	n[2].stands(2)
	n[2].sends(n[3], n[2].asks(2, 1, 1))
	n[2].happens(0, func(*Observation) { n[2].promises(VotePromise, n[2], 2, 0) })
	for _, v := range n[3:5] {
		v.gets(n[2].asks(2, 1, 1), 0, v.votesFor(n[2], 2))
	}
	n[2].hearsOf(n[3].grants(2))
	n[2].gets(n[4].grants(2), 2, func(o *Observation) {
		o.Role = raftdef.Leader
		n[2].puts(2, 2)
	})
}

func TestRefinementOfReads(t *testing.T) {
	stepDown := func(o *Observation) { o.Role, o.Term, o.Vote = raftdef.Follower, 2, raftdef.None }
	scripts{
		{"a read that a majority has confirmed", func(n []*fake) {
			applied(n)
			n[1].isAsked(1)
			n[1].sends(n[2], n[1].round(1, 1))
			n[1].hearsOf(n[2].answers(1, 1))
			n[1].gets(n[3].answers(1, 1), 0, n[1].serves(1))
		}, ""},
		{"a read that is confirmed by a round begun for a later one", func(n []*fake) {
			applied(n)
			n[1].isAsked(1)
			n[1].sends(n[2], n[1].round(1, 1))
			n[1].sends(n[2], n[1].round(1, 2))
			n[1].hearsOf(n[2].answers(1, 2))
			n[1].gets(n[3].answers(1, 1), 0, n[1].serves(1))
		}, ""},
		{"a read through the log, asked for again", func(n []*fake) {
			applied(n)
			n[1].isAsked(1)
			n[1].writes(2, 1)
			n[1].syncs()
			n[1].hearsOf(n[2].has(1, 2))
			n[2].gets(n[1].tells(1, 1, 1, 1, 1), 2, func(*Observation) { n[2].puts(2, 1) })
			n[3].gets(n[1].tells(1, 1, 1, 1, 1), 2, func(*Observation) { n[3].puts(2, 1) })
			n[2].syncs()
			n[3].syncs()
			n[1].gets(n[3].has(1, 2), 0, func(o *Observation) {
				o.Commit, o.Applied = 2, 2
				n[1].of.c.Applied(n[1].of.moment(), 1, &n[1].log[1], 1, 1, true)
				n[1].serves(1)(o)
			})
			n[1].isAsked(1)
			n[1].happens(0, n[1].serves(1))
		}, ""},
		{"a read at a follower", func(n []*fake) {
			applied(n)
			n[4].gets(n[1].tells(1, 0, 0, 0, 1), 1, func(o *Observation) {
				enters(1)(o)
				n[4].puts(1, 1)
			})
			n[4].syncs()
			n[4].isAsked(1)
			n[4].sends(n[1], n[4].reading(1, 7, 0))
			n[1].hearsOf(n[4].reading(1, 7, 0))
			n[1].sends(n[2], n[1].round(1, 1))
			n[1].hearsOf(n[2].answers(1, 1))
			n[1].hearsOf(n[3].answers(1, 1))
			n[1].sends(n[4], n[1].reading(1, 7, 1))
			n[4].hearsOf(n[1].reading(1, 7, 1))
			n[4].gets(n[1].tells(1, 1, 1, 1), 0, func(o *Observation) {
				o.Commit, o.Applied = 1, 1
				n[4].serves(1)(o)
			})
		}, ""},
		{"a request that comes again after the next", func(n []*fake) {
			applied(n)
			n[1].isAsked(1)
			n[1].sends(n[2], n[1].round(1, 1))
			n[1].isAsked(2)
			n[1].sends(n[2], n[1].round(1, 2))
			n[1].isAsked(1)
			n[1].hearsOf(n[2].answers(1, 1))
			n[1].gets(n[3].answers(1, 1), 0, n[1].serves(1))
		}, ""},
		{"a refusal, an answer to another and one to nobody's question", func(n []*fake) {
			applied(n)
			n[4].gets(n[1].tells(1, 0, 0, 0, 1), 1, func(o *Observation) {
				enters(1)(o)
				n[4].puts(1, 1)
			})
			n[4].sends(n[1], n[4].reading(1, 7, 0))
			n[1].sends(n[4], n[1].reading(1, 8, 1))
			n[1].happens(0, n[1].serves(5))
		}, ""},
		{"a read by lease", func(n []*fake) {
			n[1].of.c.Leases(0)
			applied(n)
			n[1].isAsked(1)
			n[1].happens(0, n[1].serves(1))
			n[1].isAsked(2)
			leadsNext(n)
			n[1].happens(0, n[1].serves(2)) // its lease held when it was asked
		}, ""},
		{"a read by a leader that steps down as it is confirmed", func(n []*fake) {
			applied(n)
			n[1].isAsked(1)
			n[1].sends(n[2], n[1].round(1, 1))
			n[1].hearsOf(n[2].answers(1, 1))
			n[1].gets(n[3].answers(1, 1), 0, func(o *Observation) {
				n[1].serves(1)(o)
				o.Role = raftdef.Follower
			})
		}, ""},

		{"a read that nobody was asked about", func(n []*fake) {
			applied(n)
			n[1].isAsked(1)
			n[1].happens(0, n[1].serves(1))
		}, "n1 serves a read as leader of term 1, confirmed by 1 of 5 since it was asked, by [n1] of [n1 n2 n3 n4 " +
			"n5]: ConfirmRead is not enabled"},
		{"a read that too few have confirmed", func(n []*fake) {
			applied(n)
			n[1].isAsked(1)
			n[1].sends(n[2], n[1].round(1, 1))
			n[1].gets(n[2].answers(1, 1), 0, n[1].serves(1))
		}, "n1 serves a read as leader of term 1, confirmed by 2 of 5 since it was asked, by [n1 n2] of [n1 n2 n3 n4 " +
			"n5]: ConfirmRead is not enabled"},
		{"a read that was confirmed before it was asked for", func(n []*fake) {
			applied(n)
			n[1].sends(n[2], n[1].round(1, 1))
			n[1].hearsOf(n[2].answers(1, 1))
			n[1].isAsked(1)
			n[1].gets(n[3].answers(1, 1), 0, n[1].serves(1))
		}, "n1 serves a read as leader of term 1, confirmed by 1 of 5 since it was asked, by [n1] of [n1 n2 n3 n4 " +
			"n5]: ConfirmRead is not enabled"},
		{"a round that was never begun", func(n []*fake) {
			applied(n)
			n[1].isAsked(1)
			n[1].hearsOf(n[2].answers(1, 9))
			n[1].gets(n[3].answers(1, 9), 0, n[1].serves(1))
		}, "n1 serves a read as leader of term 1, confirmed by 1 of 5 since it was asked, by [n1] of [n1 n2 n3 n4 " +
			"n5]: ConfirmRead is not enabled"},
		{"a round of the life before", func(n []*fake) {
			applied(n)
			n[1].sends(n[2], n[1].round(1, 1))
			n[1].crashes()
			n[1].boots()
			n[1].stands(2)
			n[1].hearsOf(n[2].grants(2))
			n[1].gets(n[3].grants(2), 2, func(o *Observation) {
				o.Role = raftdef.Leader
				n[1].puts(2, 2)
			})
			n[1].syncs()
			n[1].hearsOf(n[2].has(2, 2))
			n[1].gets(n[3].has(2, 2), 0, func(o *Observation) { o.Commit, o.Applied = 2, 2 })
			n[1].takes(2, 0, 0, true)
			n[1].isAsked(1)
			n[1].hearsOf(n[2].answers(2, 1))
			n[1].gets(n[3].answers(2, 1), 0, n[1].serves(1))
		}, "n1 serves a read as leader of term 2, confirmed by 1 of 5 since it was asked, by [n1] of [n1 n2 n3 n4 " +
			"n5]: ConfirmRead is not enabled"},
		{"a read by lease after another was elected", func(n []*fake) {
			n[1].of.c.Leases(0)
			applied(n)
			leadsNext(n)
			n[1].isAsked(1)
			n[1].happens(0, n[1].serves(1))
		}, "n1 serves a read by its lease as leader of term 1, and n2 was elected in term 2 before it was asked: LeaseRead is not enabled"},
		{"a read by a lease that two promises of five rest on", func(n []*fake) {
			applied(n)
			n[2].keepsTo(n[1])
			n[3].keepsTo(n[1])
			n[1].isAsked(1)
			n[1].happens(0, n[1].serves(1))
		}, ""},
		{"a read by a lease that one promise of five rests on", func(n []*fake) {
			applied(n)
			n[2].keepsTo(n[1])
			n[1].isAsked(1)
			n[1].happens(0, n[1].serves(1))
		}, "n1 serves a read by its lease as leader of term 1, but no quorum had granted the lease: LeaseRead is not " +
			"enabled"},
		{"a read by a lease after the promises are over", func(n []*fake) {
			applied(n)
			n[2].keepsTo(n[1])
			n[3].keepsTo(n[1])
			n[1].of.passes(10)
			n[1].isAsked(1)
			n[1].happens(0, n[1].serves(1))
		}, "n1 serves a read by its lease as leader of term 1, but no quorum had granted the lease: LeaseRead is not " +
			"enabled"},
		{"a read before an entry of the term is committed", func(n []*fake) {
			applied(n)
			n[2].gets(n[1].tells(1, 1, 1, 1), 0, func(o *Observation) { o.Commit, o.Applied = 1, 1 })
			n[2].takes(1, 0, 0, true)
			leadsNext(n)
			n[2].isAsked(1)
			n[2].sends(n[3], n[2].round(2, 1))
			n[2].hearsOf(n[3].answers(2, 1))
			n[2].gets(n[4].answers(2, 1), 0, n[2].serves(1))
		}, "n2 serves a read as leader of term 2 before committing an entry in that term: ReadIndex is not enabled"},
		{"a leader that steps down before it has applied what it may read at", func(n []*fake) {
			votesOnce(n)
			commitsFirst(n)
			n[1].isAsked(1)
			n[1].sends(n[2], n[1].round(1, 1))
			n[1].hearsOf(n[2].answers(1, 1))
			n[1].hearsOf(n[3].answers(1, 1))
			n[1].gets(n[4].asks(2, 1, 1), 0, stepDown)
			n[1].takes(1, 0, 0, true)
			n[1].applies(1)
			n[1].happens(0, n[1].serves(1))
		}, ""},
		{"a leader that steps down before its read is confirmed", func(n []*fake) {
			votesOnce(n)
			commitsFirst(n)
			n[1].isAsked(1)
			n[1].sends(n[2], n[1].round(1, 1))
			n[1].hearsOf(n[2].answers(1, 1))
			n[1].gets(n[4].asks(2, 1, 1), 0, stepDown)
			n[1].takes(1, 0, 0, true)
			n[1].applies(1)
			n[1].happens(0, n[1].serves(1))
		}, "n1 serves a read in term 2 without a read index: HandleReadIndexResponse is not enabled"},
		{"a leader that has not applied what it had committed", func(n []*fake) {
			votesOnce(n)
			commitsFirst(n)
			n[1].o.Applied = 0
			n[1].of.c.nodes[1].taken = 1
			n[1].isAsked(1)
			n[1].sends(n[2], n[1].round(1, 1))
			n[1].hearsOf(n[2].answers(1, 1))
			n[1].gets(n[3].answers(1, 1), 0, n[1].serves(1))
		}, "n1 serves a read as leader of term 1, and has applied index 0, while index 1 was committed: ServeRead is not enabled"},
		{"a read through the log that is not applied yet", func(n []*fake) {
			applied(n)
			n[1].isAsked(1)
			n[1].happens(2, func(o *Observation) {
				n[1].puts(2, 1)
				n[1].serves(1)(o)
			})
		}, "n1 serves a read as leader of term 1, confirmed by 1 of 5 since it was asked, by [n1] of [n1 n2 n3 n4 " +
			"n5]: ConfirmRead is not enabled"},

		{"a read at a follower that nobody has told", func(n []*fake) {
			behind(n)
			n[4].isAsked(1)
			n[4].sends(n[1], n[4].reading(1, 7, 0))
			n[4].happens(0, n[4].serves(1))
		}, "n4 serves a read in term 1 without a read index: HandleReadIndexResponse is not enabled"},
		{"a read at a follower, at the index of one before it", func(n []*fake) {
			behind(n)
			n[4].sends(n[1], n[4].reading(1, 7, 0))
			n[4].isAsked(1)
			n[4].gets(n[1].reading(1, 7, 1), 0, n[4].serves(1))
		}, "n4 serves a read in term 1 without a read index: HandleReadIndexResponse is not enabled"},
		{"a read at a follower that has not applied the index", func(n []*fake) {
			behind(n)
			n[4].isAsked(1)
			n[4].sends(n[1], n[4].reading(1, 7, 0))
			n[4].gets(n[1].reading(1, 7, 1), 0, n[4].serves(1))
		}, "n4 serves a read with read index 1, but has only applied index 0: ServeRead is not enabled"},
		{"a read at a follower, by the answer to another question of its name, from before it was asked", func(n []*fake) {
			applied(n)
			n[4].of.c.nodes[4].taken = 1
			n[1].hearsOf(n[4].reading(1, 7, 0))
			n[1].sends(n[2], n[1].round(1, 1))
			n[1].hearsOf(n[2].answers(1, 1))
			n[1].hearsOf(n[3].answers(1, 1))
			n[1].sends(n[4], n[1].reading(1, 7, 1))
			n[4].isAsked(1)
			n[4].sends(n[1], n[4].reading(1, 7, 0))
			n[4].gets(n[1].reading(1, 7, 1), 0, n[4].serves(1))
		}, "n4 serves a read in term 0 without a read index: HandleReadIndexResponse is not enabled"},
		{"an index told to a follower without a majority", func(n []*fake) {
			applied(n)
			n[1].hearsOf(n[4].reading(1, 7, 0))
			n[1].sends(n[4], n[1].reading(1, 7, 1))
		}, "n1 tells n4 to read at index 1 as leader of term 1, confirmed by 1 of 5 since it was asked, by [n1] of " +
			"[n1 n2 n3 n4 n5]: ConfirmRead is not enabled"},
		{"an index told to a follower that is not committed", func(n []*fake) {
			applied(n)
			n[1].hearsOf(n[4].reading(1, 7, 0))
			n[1].sends(n[2], n[1].round(1, 1))
			n[1].hearsOf(n[2].answers(1, 1))
			n[1].hearsOf(n[3].answers(1, 1))
			n[1].sends(n[4], n[1].reading(1, 7, 2))
		}, "n1 tells n4 to read at index 2 as leader of term 1, which had committed index 1 when it was asked, and index 1 now: HandleReadIndexRequest is not enabled"},
		{"an index told to a follower by who leads no more", func(n []*fake) {
			applied(n)
			n[1].hearsOf(n[4].reading(1, 7, 0))
			n[1].happens(0, enters(2))
			n[1].sends(n[4], n[1].reading(2, 7, 1))
		}, "n1 goes from term 1 to term 2 without a message from that term: UpdateTerm is not enabled"},
		{"an index told by a follower", func(n []*fake) {
			applied(n)
			n[1].hearsOf(n[4].reading(1, 7, 0))
			n[1].gets(n[2].message(raftdef.MsgReadIndexReply, 2), 0, enters(2))
			n[1].sends(n[4], n[1].reading(2, 7, 1))
		}, "n1 tells n4 to read at index 1 in term 2 without a read index: HandleReadIndexResponse is not enabled"},
	}.run(t, "refinement")
}

// What is remembered of questions does not grow for ever, and of two by one name it is the first.
func TestInquiries(t *testing.T) {
	var l inquiries
	for id := range uint64(3 * mostInquiries) {
		l.add(inquiry{readName: readName{1, id}, event: id})
		l.add(inquiry{readName: readName{1, id}, event: id + 1})
		require.Equal(t, id, l.of(readName{1, id}).event)
		require.LessOrEqual(t, len(l.all), mostInquiries)
		require.LessOrEqual(t, len(l.places), 2*mostInquiries)
	}
	for id := range uint64(3 * mostInquiries) {
		require.Equal(t, id >= 2*mostInquiries, l.of(readName{1, id}) != nil, id)
		require.Nil(t, l.of(readName{2, id}))
	}
	l = l.emptied()
	l.add(inquiry{readName: readName{2, 0}})
	require.NotNil(t, l.of(readName{2, 0}))
	require.Nil(t, l.of(readName{1, 3*mostInquiries - 1}))
}

// Where nobody tells what state machines take in, reads may have gone through the log.
func TestReadsOfWhoTellsNothingOfItsStateMachine(t *testing.T) {
	w := newCluster(t, 5, "refinement")
	n := w.nodes
	votesOnce(n)
	commitsFirst(n)
	n[1].isAsked(1)
	n[1].happens(0, n[1].serves(1))
	require.Nil(t, w.c.Violation())
}

// Nobody is asked, and answers nothing.
func TestReadsOfStrangers(t *testing.T) {
	w := newCluster(t, 5, "refinement")
	n := w.nodes
	applied(n)
	n[1].isAsked(1)
	w.c.AskedToRead(w.moment(), 1<<40, 1, 1)
	w.c.Answered(1<<40, 1, 1)
	w.c.Answered(2, 1, 1)
	w.c.Answered(1, 1, 2)
	for id := range raftdef.NodeID(6) {
		require.False(t, w.c.Owes(id))
	}
}

// What others have told holds for what was asked for before the question, in whatever order answers come.
func TestWhatIsTold(t *testing.T) {
	var (
		c Checker
		n node
	)
	n.id = 4
	for _, e := range []uint64{10, 20, 30} {
		n.asked.add(inquiry{readName: readName{4, e}, event: e})
	}
	hears := func(id uint64, i raftdef.Index) {
		c.learn(&n, &raftdef.Message{Read: raftdef.ReadIndex{ID: id, Index: i}})
	}
	at := func(events ...uint64) (indexes []raftdef.Index) {
		for _, e := range events {
			indexes = append(indexes, n.readAt(e))
		}
		return indexes
	}
	require.Equal(t, []raftdef.Index{0, 0}, at(1, 10))
	hears(20, 7)
	require.Equal(t, []raftdef.Index{7, 7, 0}, at(10, 20, 21))
	hears(10, 5)
	hears(30, 9)
	hears(99, 1) // nobody asked
	hears(30, 0) // a refusal
	require.Equal(t, []raftdef.Index{5, 5, 7, 7, 9, 9, 0}, at(1, 10, 11, 20, 21, 30, 31))
	hears(20, 4) // from another leader; whichever is right, it is the lower that need be applied
	require.Equal(t, []raftdef.Index{4, 4, 4, 9}, at(1, 10, 20, 21))
	hears(10, 6)
	require.Equal(t, []raftdef.Index{4, 4, 4, 9}, at(1, 10, 20, 21))
	hears(30, 2)
	require.Equal(t, []raftdef.Index{2, 2, 0}, at(1, 30, 31))
	for id := range uint64(2 * mostInquiries) {
		n.asked.add(inquiry{readName: readName{4, 100 + id}, event: 100 + id})
		hears(100+id, raftdef.Index(100+id))
		require.Less(t, len(n.told), mostInquiries)
	}
}

// A node whose disk was wiped is another; what the one says changes nothing of what the other has said.
func TestAnswersOfANameAreOfOneNodeEach(t *testing.T) {
	scripts{
		{"the next of a name refuses what the first has acknowledged", func(n []*fake) {
			votesOnce(n)
			for _, f := range n[2:4] {
				f.gets(n[1].tells(1, 0, 0, 0, 1), 1, func(*Observation) { f.puts(1, 1) })
				f.syncs()
				f.acks(n[1], 1)
			}
			n[1].hearsOf(n[2].has(1, 1))
			for range 2 {
				next := n[2].answers(1, 0)
				next.Incarnation = 7
				n[1].hearsOf(next)
			}
			n[1].gets(n[3].has(1, 1), 0, func(o *Observation) { o.Commit = 1 })
		}, ""},
		{"the next of a name confirms a read", func(n []*fake) {
			applied(n)
			n[1].isAsked(1)
			n[1].sends(n[2], n[1].round(1, 1))
			for _, f := range n[2:4] {
				next := f.answers(1, 1)
				next.Incarnation = 7
				n[1].hearsOf(next)
			}
			n[1].happens(0, n[1].serves(1))
		}, "n1 serves a read as leader of term 1, confirmed by 1 of 5 since it was asked, by [n1] of [n1 n2 n3 n4 " +
			"n5]: ConfirmRead is not enabled"},
	}.run(t, "refinement")
}

// A leader that skips its no-op may read at the end of the log with which it was elected, and at nothing less.
func TestWaivedFirstCommitHidesNoStaleRead(t *testing.T) {
	for _, c := range []struct {
		applies, confirms bool
		code              string
	}{{true, true, ""}, {true, false, "read-unconfirmed"}, {false, true, "leader-read-before-apply"}} {
		w := newCluster(t, 5, "refinement")
		require.NoError(t, w.c.Declare(raftdef.Variant{Waive: []string{"refinement/read-before-first-commit"}}, nil))
		n := w.nodes
		applied(n)
		n[2].takes(1, 0, 0, true)
		heartbeat := n[2].tells(2, 1, 1, 0)
		heartbeat.Append.Round = 1
		if c.applies {
			n[2].gets(n[1].tells(1, 1, 1, 1), 0, func(o *Observation) { o.Commit = 1 })
			n[2].applies(1)
		}
		leadsNext(n)
		n[2].isAsked(1)
		n[2].sends(n[3], heartbeat)
		if c.confirms {
			n[2].hearsOf(n[3].answers(2, 1))
			n[2].hearsOf(n[4].answers(2, 1))
		}
		n[2].happens(0, n[2].serves(1))
		if c.code == "" {
			require.Nil(t, w.c.Violation())
		} else {
			require.NotNil(t, w.c.Violation(), c.code)
			require.Equal(t, c.code, w.c.Violation().Code)
		}
	}
}

func TestWaivedReadIsNotCheckedAgain(t *testing.T) {
	w := newCluster(t, 5, "refinement")
	require.NoError(t, w.c.Declare(raftdef.Variant{Waive: []string{"refinement/read-unconfirmed"}}, nil))
	n := w.nodes
	applied(n)
	n[1].isAsked(1)
	n[1].happens(0, n[1].serves(1))
	leadsNext(n)
	n[1].gets(n[2].tells(2, 1, 1, 0), 0, func(o *Observation) {
		o.Role, o.Term, o.Vote = raftdef.Follower, 2, raftdef.None
	})
	require.Nil(t, w.c.Violation())
	n[1].isAsked(2)
	n[1].happens(0, n[1].serves(2))
	require.Equal(t, "read-without-index", w.c.Violation().Code)
}
