package invariants

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

// getsBatch is like gets, for messages whose effects show only with the last one.
func (n *fake) getsBatch(batch []*raftdef.Message, changed raftdef.Index, do func(*Observation)) {
	for _, m := range batch[:len(batch)-1] {
		n.hearsOf(m)
		n.of.c.Batch(n.of.moment(), n.o.Node, true)
	}
	n.gets(batch[len(batch)-1], changed, do)
	n.of.c.Batch(n.of.moment(), n.o.Node, false)
}

func requireKind(t *testing.T, want *failure.Kind, got *Violation) {
	t.Helper()
	if want == nil {
		require.Nil(t, got)
		return
	}
	require.NotNil(t, got)
	require.Equal(t, want.Code, got.Code, got.Detail)
}

// n2 starts in term 2, with two entries of term 1.
func TestFollowerRefinesBatch(t *testing.T) {
	type (
		batch = []*raftdef.Message
		terms = []raftdef.Term
	)
	peers := newCluster(t, 5).nodes
	tells, asks := peers[1].tells, peers[3].asks
	third, fourth, beat := tells(2, 2, 1, 0, 2), tells(2, 3, 2, 0, 2), tells(2, 0, 0, 0)
	for name, c := range map[string]struct {
		batch  batch
		term   raftdef.Term
		vote   raftdef.NodeID
		log    terms
		commit raftdef.Index
		want   *failure.Kind
	}{
		"two appends":       {batch{third, fourth}, 2, 0, terms{1, 1, 2, 2}, 0, nil},
		"two leaders":       {batch{third, fourth, tells(3, 3, 2, 0, 3)}, 3, 0, terms{1, 1, 2, 3}, 0, nil},
		"unsent entry":      {batch{fourth, beat}, 2, 0, terms{1, 1, 2, 2}, 0, failure.LogChangesUnprompted},
		"other entry":       {batch{third, fourth}, 2, 0, terms{1, 1, 1, 2}, 0, failure.StoresOtherEntry},
		"mismatch":          {batch{tells(2, 2, 2, 0, 2), beat}, 2, 0, terms{1, 1, 2}, 0, failure.AcceptsMismatch},
		"earlier leader":    {batch{tells(1, 2, 1, 0, 1), beat}, 2, 0, terms{1, 1, 1}, 0, failure.AcceptsOtherTerm},
		"truncation":        {batch{tells(2, 0, 0, 0, 1), beat}, 2, 0, terms{1}, 0, failure.DropsWithoutConflict},
		"partly restored":   {batch{tells(2, 0, 0, 0, 2), tells(3, 0, 0, 0, 1)}, 3, 0, terms{1}, 0, nil},
		"commit":            {batch{tells(2, 2, 1, 2), asks(3, 0, 0)}, 3, 0, terms{1, 1}, 2, nil},
		"commit too far":    {batch{tells(2, 2, 1, 1), beat}, 2, 0, terms{1, 1}, 2, failure.CommitsBeyondLeader},
		"commit unverified": {batch{tells(2, 1, 1, 2), beat}, 2, 0, terms{1, 1}, 2, failure.CommitsUnverified},
		"append, then vote": {batch{third, asks(3, 3, 2)}, 3, 3, terms{1, 1, 2}, 0, nil},
		"vote, then append": {batch{asks(3, 2, 1), tells(3, 2, 1, 0, 3)}, 3, 3, terms{1, 1, 3}, 0, nil},
		"vote by old log":   {batch{third, asks(3, 2, 1)}, 3, 3, terms{1, 1, 2}, 0, failure.VoteForStaleLog},
		"unrequested vote":  {batch{beat, asks(3, 2, 1)}, 3, 4, terms{1, 1}, 0, failure.VoteUnrequested},
		"unheard term":      {batch{beat, asks(3, 2, 1)}, 4, 0, terms{1, 1}, 0, failure.TermWithoutMessage},
	} {
		t.Run(name, func(t *testing.T) {
			w := newCluster(t, 5, "refinement")
			n := w.nodes[2]
			n.follows(2)
			n.stores(1, 1, 1)
			n.getsBatch(c.batch, 1, func(o *Observation) {
				o.Term, o.Vote, o.Commit = c.term, c.vote, c.commit
				n.puts(1, c.log...)
			})
			requireKind(t, c.want, w.c.Violation())
		})
	}
}

func TestLeaderIsDeposedInBatch(t *testing.T) {
	for acknowledged, want := range []*failure.Kind{failure.CommitsByMinority, nil} {
		w := newCluster(t, 5, "refinement")
		n := w.nodes
		votesOnce(n)
		batch := []*raftdef.Message{n[2].has(1, 1), n[3].has(1, raftdef.Index(acknowledged)), n[4].asks(2, 0, 0)}
		n[1].getsBatch(batch, 2, func(o *Observation) {
			enters(2)(o)
			n[1].puts(2, 1)
			o.Commit = 1
		})
		requireKind(t, want, w.c.Violation())
	}
}

// n1 and n2 are a majority only in the configuration that n1 loses at the end of the batch.
func TestLeaderCommitsByAConfigurationThatItsBatchTruncates(t *testing.T) {
	for acknowledged, want := range []*failure.Kind{failure.CommitsBeyondLeader, nil} {
		w := newCluster(t, 5, "refinement")
		n := w.nodes
		votesOnce(n)
		n[1].configures(configuration(1, 2, 3))
		batch := []*raftdef.Message{n[2].has(1, raftdef.Index(acknowledged)), n[4].tells(2, 1, 1, 0, 2)}
		n[1].getsBatch(batch, 2, func(o *Observation) {
			enters(2)(o)
			n[1].puts(2, 2)
			o.Commit, o.Configuration, o.ConfigurationIndex = 1, nil, 0
		})
		requireKind(t, want, w.c.Violation())
	}
}

// As in Figure 8, an entry of term 1 is committed only in term 3, so a late append of term 2 may overwrite it.
func TestEarlierLeaderOverwritesInBatch(t *testing.T) {
	for term, want := range map[raftdef.Term]*failure.Kind{2: nil, 3: failure.CommittedDropped} {
		w := newCluster(t, 5, "committed-entries", "refinement")
		n := w.nodes
		n[4].follows(1)
		n[4].stores(1, 1)
		for _, member := range n[1:4] {
			member.follows(3)
			member.stores(1, 1, 3)
		}
		n[1].shows(func(o *Observation) { o.Commit = 2 })
		batch := []*raftdef.Message{n[5].tells(term, 0, 0, 0, 2), n[1].tells(3, 0, 0, 0)}
		n[4].getsBatch(batch, 1, func(o *Observation) {
			o.Term = 3
			n[4].puts(1, 2)
		})
		requireKind(t, want, w.c.Violation())
	}
}

func TestEndedBatchJustifiesNothing(t *testing.T) {
	w := newCluster(t, 5, "refinement")
	n := w.nodes
	n[2].getsBatch([]*raftdef.Message{n[1].tells(1, 0, 0, 0, 1), n[1].tells(1, 0, 0, 0)}, 0, enters(1))
	n[2].writes(1, 1)
	requireKind(t, failure.LogChangesUnprompted, w.c.Violation())
}
