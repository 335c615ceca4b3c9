package invariants

import (
	"testing"

	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

// n1 leads term 1. n4 has voted for n5 in it, and n5 has not voted.
func TestLeaderStoredAsVote(t *testing.T) {
	stores := func(leader raftdef.NodeID) func(*Observation) {
		return func(o *Observation) { o.Term, o.Vote, o.FollowsVote = 1, leader, true }
	}
	follow := func(n, leader *fake) {
		n.gets(leader.tells(1, 0, 0, 0), 0, stores(leader.o.Node))
		n.syncs()
	}
	grant := func(n, to *fake) { n.shows(func(*Observation) { n.promises(VotePromise, to, 1, 0) }) }
	for name, c := range map[string]struct {
		run  func(n []*fake)
		want *failure.Kind
	}{
		"first vote": {func(n []*fake) { follow(n[5], n[1]) }, nil},
		"replaced vote": {func(n []*fake) {
			follow(n[4], n[1])
			n[4].crashes()
			n[4].boots()
			grant(n[4], n[1])
		}, nil},
		"vote replaced within a batch": {func(n []*fake) {
			n[5].getsBatch([]*raftdef.Message{n[3].asks(1, 0, 0), n[1].tells(1, 0, 0, 0)}, 0, stores(1))
			n[5].syncs()
			grant(n[5], n[3])
		}, nil},
		"unelected, first vote":    {func(n []*fake) { follow(n[5], n[2]) }, failure.VoteUnrequested},
		"unelected, replaced vote": {func(n []*fake) { follow(n[4], n[2]) }, failure.VoteChanged},
		"second request":           {func(n []*fake) { n[4].gets(n[1].asks(1, 0, 0), 0, stores(1)) }, failure.VoteChanged},
		"rival afterwards":         {func(n []*fake) { follow(n[4], n[1]); grant(n[4], n[3]) }, failure.TwoVotes},
		"unrecorded grant":         {func(n []*fake) { follow(n[5], n[1]); grant(n[5], n[3]) }, failure.VoteNotSynced},
	} {
		t.Run(name, func(t *testing.T) {
			w := newCluster(t, 5, "refinement", "durable-state", "durable-promises")
			n := w.nodes
			votesOnce(n)
			n[4].gets(n[5].asks(1, 0, 0), 0, n[4].votesFor(n[5], 1))
			requireKind(t, nil, w.c.Violation())
			c.run(n)
			requireKind(t, c.want, w.c.Violation())
		})
	}
}
