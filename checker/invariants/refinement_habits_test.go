package invariants

import (
	"testing"

	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

// followerOfTerm4 returns a cluster whose n2 is in term 4, and has entries of the terms 1, 2, 2 and 2.
func followerOfTerm4(t *testing.T) (*Checker, *fake) {
	w := newCluster(t, 5, "refinement")
	n := w.nodes[2]
	n.follows(4)
	n.stores(1, 1, 2, 2, 2)
	return w.c, n
}

func TestTruncationWithoutAppend(t *testing.T) {
	type (
		batch = []*raftdef.Message
		terms = []raftdef.Term
	)
	tells := newCluster(t, 5).nodes[1].tells
	conflict, beat, unsafe := tells(4, 3, 3, 0), tells(4, 0, 0, 0), failure.DropsWithoutConflict
	for name, c := range map[string]struct {
		batch batch
		log   terms
		want  *failure.Kind
	}{
		"from the previous entry":    {batch{conflict}, terms{1, 2}, nil},
		"after the previous entry":   {batch{conflict}, terms{1, 2, 2}, nil},
		"the whole log":              {batch{tells(4, 1, 3, 0)}, terms{}, nil},
		"from a carried entry":       {batch{tells(4, 2, 2, 0, 3, 3)}, terms{1, 2}, nil},
		"the whole conflicting term": {batch{conflict}, terms{1}, unsafe},
		"before a carried conflict":  {batch{tells(4, 1, 1, 0, 2, 3)}, terms{1}, unsafe},
		"a matching previous entry":  {batch{tells(4, 3, 2, 0)}, terms{1, 2}, unsafe},
		"after a matching entry":     {batch{tells(4, 3, 2, 0)}, terms{1, 2, 2}, unsafe},
		"before a missing entry":     {batch{tells(4, 5, 3, 0)}, terms{1, 2, 2}, unsafe},
		"for a bare heartbeat":       {batch{beat}, terms{}, unsafe},
		"for an earlier leader":      {batch{tells(3, 3, 3, 0)}, terms{1, 2}, failure.AcceptsOtherTerm},

		"batch":                      {batch{conflict, beat}, terms{1, 2}, nil},
		"batch, the whole term":      {batch{conflict, beat}, terms{1}, unsafe},
		"batch, an earlier leader":   {batch{tells(3, 3, 3, 0), beat}, terms{1, 2}, unsafe},
		"batch, an unobserved entry": {batch{tells(4, 4, 2, 0, 4, 4), tells(5, 6, 5, 0)}, terms{1, 2, 2, 2, 4}, nil},
		"batch, partly restored":     {batch{conflict, tells(5, 2, 2, 0, 2)}, terms{1, 2, 2}, nil},
		"batch, an unobserved match": {
			batch{tells(4, 4, 2, 0, 4, 4), tells(5, 6, 4, 0)}, terms{1, 2, 2, 2, 4}, failure.ChangesOtherRange,
		},
	} {
		t.Run(name, func(t *testing.T) {
			checker, n := followerOfTerm4(t)
			n.getsBatch(c.batch, 1, func(o *Observation) {
				o.Term = max(o.Term, c.batch[len(c.batch)-1].Term)
				n.puts(1, c.log...)
			})
			requireKind(t, c.want, checker.Violation())
		})
	}
}

// The follower commits in an event of its own, as it does when a write has become durable.
func TestCommitAfterItsMessage(t *testing.T) {
	type messages = []*raftdef.Message
	leader := newCluster(t, 5).nodes[1]
	tells, snapshot := leader.tells, leader.snapshot
	for name, c := range map[string]struct {
		messages messages
		safe     raftdef.Index
	}{
		"snapshot of a prefix":            {messages{snapshot(4, 3, 2)}, 3},
		"snapshot beyond the log":         {messages{snapshot(4, 9, 2)}, 4},
		"conflicting snapshot":            {messages{snapshot(4, 3, 3)}, 0},
		"snapshot after a verified entry": {messages{tells(4, 2, 2, 0), snapshot(4, 9, 4)}, 2},
		"append":                          {messages{tells(4, 4, 2, 3)}, 3},
		"append that verifies less":       {messages{tells(4, 2, 2, 4)}, 2},
		"rejected append":                 {messages{tells(4, 3, 3, 3)}, 0},
		"append, then another leader's":   {messages{tells(4, 4, 2, 2), tells(5, 4, 5, 4)}, 2},
	} {
		for commit := raftdef.Index(1); commit <= 4; commit++ {
			t.Run(name, func(t *testing.T) {
				checker, n := followerOfTerm4(t)
				for _, m := range c.messages {
					n.gets(m, 0, enters(m.Term))
				}
				n.commits(commit)
				var want *failure.Kind
				if commit > c.safe {
					want = failure.CommitsUnprompted
				}
				requireKind(t, want, checker.Violation())
			})
		}
	}
}
