package wire_test

import (
	"math/rand/v2"
	"slices"

	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// This file records runs of a small Raft with at most one bug. Its calls are synchronous, and may be lost.

const (
	unsavedVote     = "the vote is not saved"
	unsavedLog      = "the last entry is not saved"
	noLogComparison = "a voter does not compare logs"
	noPreviousTerm  = "a follower does not check the previous term"
	earlyCommit     = "a leader commits without acknowledgements"
	countsRefusals  = "a candidate counts refusals"
	recordedNodes   = 3
	recordedSteps   = 40
)

// exchange is a request with its answer, or the restart of a node.
type exchange struct {
	request wire.Message
	ok      bool
	// answerer is the state of the request's receiver afterwards.
	answerer  modelNode
	restarted raftdef.NodeID
}

type modelNode struct {
	term, commit int64
	vote         raftdef.NodeID
	leads        bool
	// log holds the terms of the entries, after a dummy entry.
	log []int64
}

func (n *modelNode) last() int64 { return int64(len(n.log) - 1) }

func (n *modelNode) observe(term int64) {
	if term > n.term {
		n.term, n.vote, n.leads = term, raftdef.None, false
	}
}

type recordedRun struct {
	exchanges []exchange
	// idle and settled delimit the idle period of a start-up check, and are 0 in other runs.
	idle, settled int

	bug    string
	random *rand.Rand
	lossy  bool
	nodes  [recordedNodes + 1]modelNode
}

func newRecordedRun(seed uint64, bug string) *recordedRun {
	r := &recordedRun{bug: bug, random: rand.New(rand.NewPCG(seed, 0))}
	for i := range r.nodes {
		r.nodes[i].log = []int64{0}
	}
	return r
}

func (r *recordedRun) anyNode() raftdef.NodeID {
	return raftdef.NodeID(1 + r.random.IntN(recordedNodes))
}

// recordStartup records a start-up check: an election, writes, an idle period and further elections.
func recordStartup(seed uint64) *recordedRun {
	r := newRecordedRun(seed, "")
	leader := r.anyNode()
	if r.random.IntN(2) == 0 { // a rival refuses the first leader its vote
		id := leader%recordedNodes + 1
		r.campaign(leader, func() { r.campaign(id, nil) })
	} else {
		r.campaign(leader, nil)
	}
	leader = raftdef.NodeID(slices.IndexFunc(r.nodes[:], func(n modelNode) bool { return n.leads }))
	for _, entries := range []int{1, 1, 1, 0} {
		r.replicate(leader, entries)
	}
	r.idle = len(r.exchanges)
	r.replicate(leader, 0)
	r.settled = len(r.exchanges)
	for range recordedNodes {
		leader = (leader+raftdef.NodeID(r.random.IntN(2)))%recordedNodes + 1
		r.campaign(leader, nil)
		r.replicate(leader, 0)
	}
	return r
}

// recordFaults records a run with lost requests and restarts.
func recordFaults(seed uint64, bug string) *recordedRun {
	r := newRecordedRun(seed, bug)
	r.lossy = true
	for range recordedSteps {
		switch id, choice := r.anyNode(), r.random.IntN(5); {
		case choice == 0:
			r.restart(id)
		case r.nodes[id].leads:
			r.replicate(id, 1)
		case choice < 3:
			r.campaign(id, nil)
		}
	}
	return r
}

func (r *recordedRun) restart(id raftdef.NodeID) {
	n := &r.nodes[id]
	n.leads, n.commit = false, 0
	switch r.bug {
	case unsavedVote:
		n.vote = raftdef.None
	case unsavedLog:
		n.log = n.log[:max(n.last(), 1)]
	}
	r.exchanges = append(r.exchanges, exchange{restarted: id})
}

// reached returns the peers that a broadcast reaches.
func (r *recordedRun) reached(from raftdef.NodeID) (peers []raftdef.NodeID) {
	for id := raftdef.NodeID(1); id <= recordedNodes; id++ {
		if id != from && (!r.lossy || r.random.IntN(2) == 0) {
			peers = append(peers, id)
		}
	}
	return peers
}

// campaign runs an election. meanwhile, if set, runs before the requests leave.
func (r *recordedRun) campaign(id raftdef.NodeID, meanwhile func()) {
	n := &r.nodes[id]
	n.term, n.vote, n.leads = n.term+1, id, false
	q := wire.Message{Kind: wire.Vote, From: id, Term: n.term, Index: n.last(), LogTerm: n.log[n.last()]}
	if meanwhile != nil {
		meanwhile()
	}
	for _, q.To = range r.reached(id) {
		if r.call(q) || r.bug == countsRefusals {
			n.leads = n.term == q.Term
		}
	}
	r.replicate(id, 0)
}

// replicate adds entries to a leader's log, and brings the peers that it reaches up to date.
func (r *recordedRun) replicate(id raftdef.NodeID, entries int) {
	n := &r.nodes[id]
	end := n.last()
	n.log = append(n.log, slices.Repeat([]int64{n.term}, entries)...)
	if r.bug == earlyCommit && entries > 0 {
		n.commit = n.last()
	}
	for _, peer := range r.reached(id) {
		for previous, accepted := end, false; n.leads && !accepted; previous-- {
			q := wire.Message{
				Kind: wire.Append, From: id, To: peer, Term: n.term, Index: previous, LogTerm: n.log[previous], Commit: n.commit,
			}
			for _, term := range n.log[previous+1:] {
				q.Entries = append(q.Entries, wire.Entry{Term: term})
			}
			accepted = r.call(q)
			if accepted && n.log[n.last()] == n.term {
				n.commit = n.last()
			}
		}
	}
}

func (r *recordedRun) call(q wire.Message) (ok bool) {
	n := &r.nodes[q.To]
	n.observe(q.Term)
	switch {
	case q.Term < n.term:
	case q.Kind == wire.Vote:
		behind := q.LogTerm < n.log[n.last()] || q.LogTerm == n.log[n.last()] && q.Index < n.last()
		if n.vote == raftdef.None && (!behind || r.bug == noLogComparison) {
			n.vote, ok = q.From, true
		}
	case q.Index <= n.last() && (n.log[q.Index] == q.LogTerm || r.bug == noPreviousTerm):
		for i, e := range q.Entries {
			if at := q.Index + 1 + int64(i); at > n.last() || n.log[at] != e.Term {
				n.log = append(slices.Clone(n.log[:at]), e.Term)
			}
		}
		n.commit, ok = max(n.commit, min(q.Commit, q.End())), true
	}
	r.exchanges = append(r.exchanges, exchange{request: q, ok: ok, answerer: *n})
	r.nodes[q.From].observe(n.term)
	return ok
}
