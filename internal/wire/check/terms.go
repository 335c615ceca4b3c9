package check

import (
	"cmp"
	"slices"

	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// maxTerms bounds the terms that are remembered.
const maxTerms = 1024

// term holds what the messages show about one term.
type term struct {
	number int64
	peers  map[raftdef.NodeID]*peer

	// leader is the first node that acted as leader, in the event elected. If another did too, the term is disputed,
	// and its log is unknown.
	leader   raftdef.NodeID
	elected  uint64
	disputed bool
	// campaign is the vote request with which the leader won, or nil if that is unknown.
	campaign *campaign
	// sent is the leader's log as its own messages show it. log adds the prefixes that Log Matching implies.
	sent, log log

	// commit is the highest commit index announced in this term, and inherited the highest in earlier terms.
	commit, inherited commitment
	// justified is the highest index that may have been committed correctly in this term or an earlier one.
	justified int64
}

type commitment struct {
	index, term int64
	event       uint64
}

// peer is one node's part in a term.
type peer struct {
	vote     vote
	campaign *campaign
	// supporters are the nodes whose votes may have reached this node.
	supporters []raftdef.NodeID

	// reached is set once an append or snapshot of the term has been delivered, and offered is their highest extent.
	reached bool
	offered int64
	// match is the highest index that the leader may take as acknowledged, since the event matched.
	match   int64
	matched uint64
	// verified is the highest acknowledgement that has been checked.
	verified int64
	// misled is set once the leader has sent the node an entry of a later term.
	misled bool
	// termless is the flaw of the latest delivered append whose previous entry, at termlessIndex, had no term.
	termless      wire.Flaw
	termlessIndex int64
}

func (t *term) peer(id raftdef.NodeID) *peer {
	p := t.peers[id]
	if p == nil {
		p = &peer{}
		t.peers[id] = p
	}
	return p
}

// terms holds the latest terms, in order.
type terms struct {
	list []*term
	// floor is the lowest term that has not been forgotten.
	floor int64
}

func (ts *terms) search(number int64) (int, bool) {
	return slices.BinarySearchFunc(ts.list, number, func(t *term, n int64) int { return cmp.Compare(t.number, n) })
}

func (ts *terms) find(number int64) *term {
	if i, found := ts.search(number); found {
		return ts.list[i]
	}
	return nil
}

// get finds or adds a term. It returns nil for a term that is too old to be remembered.
func (ts *terms) get(number int64) *term {
	i, found := ts.search(number)
	if found {
		return ts.list[i]
	}
	if i == 0 && len(ts.list) == maxTerms {
		ts.floor = ts.list[0].number
	}
	if number < ts.floor {
		return nil
	}
	t := &term{number: number, peers: map[raftdef.NodeID]*peer{}}
	if i > 0 {
		before := ts.list[i-1]
		t.justified, t.inherited = before.justified, before.inherited
		if before.commit.index > t.inherited.index {
			t.inherited = before.commit
		}
	}
	if ts.list = slices.Insert(ts.list, i, t); len(ts.list) > maxTerms {
		ts.list = slices.Delete(ts.list, 0, 1)
		ts.floor = ts.list[0].number
	}
	return t
}

// after returns the terms above number.
func (ts *terms) after(number int64) []*term {
	i, _ := ts.search(number + 1)
	return ts.list[i:]
}

// justified returns the highest index that may have been committed in any term.
func (ts *terms) justified() int64 {
	if len(ts.list) == 0 {
		return 0
	}
	return ts.list[len(ts.list)-1].justified
}
