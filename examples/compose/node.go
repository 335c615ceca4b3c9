package main

import (
	"log"
	"math/rand/v2"
	"sync"
	"time"
)

const (
	heartbeat = 100 * time.Millisecond
	// The election timeout is between one and two times minTimeout.
	minTimeout = 400 * time.Millisecond
	rpcTimeout = 300 * time.Millisecond
)

type role int

const (
	follower role = iota
	candidate
	leader
)

// node is one member of the cluster. mu guards every field below it, and those of the peers.
type node struct {
	UnimplementedRaftServer
	UnimplementedStoreServer
	name, dir string
	peers     []*peer

	mu       sync.Mutex
	state    *State
	role     role
	deadline time.Time
	// commit is the index of the last committed entry, and values the result of applying the log up to it.
	commit int64
	values map[string]string
	// changed is closed and replaced when the log, the commit index or the role changes.
	changed chan struct{}
}

// peer is another node. next and match are the leader's view of its log.
type peer struct {
	RaftClient
	next, match int64
}

func (n *node) lastIndex() int64 { return int64(len(n.state.Log)) - 1 }

func (n *node) isMajority(count int) bool { return 2*count > len(n.peers)+1 }

func (n *node) leads(term int64) bool { return n.role == leader && n.state.Term == term }

func (n *node) resetTimer() { n.deadline = time.Now().Add(minTimeout + rand.N(minTimeout)) }

func (n *node) notify() {
	close(n.changed)
	n.changed = make(chan struct{})
}

// persist makes the state durable. A node that cannot do so must not answer anything.
func (n *node) persist() {
	if err := save(n.dir, n.state); err != nil {
		log.Fatal(err)
	}
}

// observe makes the node a follower if a message has a later term.
func (n *node) observe(term int64) {
	if term > n.state.Term {
		n.state.Term, n.state.VotedFor, n.role = term, "", follower
		n.persist()
		n.notify()
	}
}

// commitTo applies the entries up to an index.
func (n *node) commitTo(index int64) {
	for n.commit < index {
		n.commit++
		if e := n.state.Log[n.commit]; e.Key != "" {
			n.values[e.Key] = e.Value
		}
		n.notify()
	}
}
