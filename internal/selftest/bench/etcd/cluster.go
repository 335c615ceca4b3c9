package main

import (
	"encoding/binary"
	"errors"
	"io"
	"log"
	"math"
	"time"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"golang.org/x/exp/rand"
)

const (
	tick        = 10 * time.Millisecond
	minLatency  = time.Millisecond
	maxLatency  = 10 * time.Millisecond
	keptEntries = 10_000
	payloadSize = 16
)

type node struct {
	*raft.RawNode
	storage   *raft.MemoryStorage
	applied   int    // number of client entries applied
	hash      uint64 // the state machine: a hash chain over those entries
	compactAt uint64
}

// cluster runs RawNodes with in-memory logs and no checks. Node 0 is the leader.
type cluster struct {
	nodes  []node
	events uint64
	// lockstep delivers messages in send order, without a clock.
	lockstep bool

	now         time.Duration
	queue       queue
	random      rand.PCGSource
	inFlight    []pb.Message
	freeSlots   []uint32
	lastArrival []time.Duration // per link, to keep it FIFO

	proposed int
	entries  []pb.Entry
	payloads []byte
}

func newCluster(size int) (*cluster, error) {
	c := &cluster{lockstep: true, lastArrival: make([]time.Duration, size*size)}
	c.random.Seed(1)
	bootstrap := pb.SnapshotMetadata{Index: 1, Term: 1}
	for i := range size {
		bootstrap.ConfState.Voters = append(bootstrap.ConfState.Voters, uint64(i+1))
	}
	for _, id := range bootstrap.ConfState.Voters {
		storage := raft.NewMemoryStorage()
		if err := storage.ApplySnapshot(pb.Snapshot{Metadata: bootstrap}); err != nil {
			return nil, err
		}
		if err := storage.SetHardState(pb.HardState{Term: 1, Commit: 1}); err != nil {
			return nil, err
		}
		raw, err := raft.NewRawNode(&raft.Config{
			ID:                       id,
			ElectionTick:             10,
			HeartbeatTick:            1,
			Storage:                  storage,
			MaxSizePerMsg:            1 << 20,
			MaxCommittedSizePerReady: math.MaxUint64,
			MaxInflightMsgs:          512,
			CheckQuorum:              true,
			PreVote:                  true,
			Logger:                   &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
		})
		if err != nil {
			return nil, err
		}
		c.nodes = append(c.nodes, node{RawNode: raw, storage: storage, compactAt: 2 * keptEntries})
	}
	if err := c.nodes[0].Campaign(); err != nil {
		return nil, err
	}
	return c, c.deliverAll()
}

// startClock leaves lockstep mode and starts the nodes' tickers, out of phase.
func (c *cluster) startClock() {
	c.lockstep = false
	for i := range c.nodes {
		c.queue.push(event{at: time.Duration(i+1) * 1370 * time.Microsecond, node: uint8(i), kind: tickEvent})
	}
}

func (c *cluster) send(m *pb.Message) {
	if c.lockstep {
		c.inFlight = append(c.inFlight, *m)
		return
	}
	latency := minLatency + time.Duration((c.random.Uint64()>>32)*uint64(maxLatency-minLatency)>>32)
	arrival := &c.lastArrival[int(m.From-1)*len(c.nodes)+int(m.To-1)]
	*arrival = max(*arrival, c.now+latency)
	slot := uint32(len(c.inFlight))
	if last := len(c.freeSlots) - 1; last >= 0 {
		slot = c.freeSlots[last]
		c.freeSlots = c.freeSlots[:last]
		c.inFlight[slot] = *m
	} else {
		c.inFlight = append(c.inFlight, *m)
	}
	c.queue.push(event{at: *arrival, slot: slot, node: uint8(m.To - 1), kind: messageEvent})
}

// drain handles a node's Readys until none is left.
func (c *cluster) drain(n *node) error {
	for n.HasReady() {
		ready := n.Ready()
		if err := n.storage.Append(ready.Entries); err != nil {
			return err
		}
		if !raft.IsEmptyHardState(ready.HardState) {
			if err := n.storage.SetHardState(ready.HardState); err != nil {
				return err
			}
		}
		for i := range ready.Messages {
			c.send(&ready.Messages[i])
		}
		if err := n.apply(ready.CommittedEntries); err != nil {
			return err
		}
		n.Advance(ready)
	}
	return nil
}

func (n *node) apply(entries []pb.Entry) error {
	var index uint64
	for i := range entries {
		index = entries[i].Index
		if data := entries[i].Data; len(data) != 0 {
			n.hash = (n.hash ^ binary.LittleEndian.Uint64(data)) * 0x9fb21c651e98df25
			n.applied++
		}
	}
	if index < n.compactAt {
		return nil
	}
	n.compactAt = index + keptEntries
	return n.storage.Compact(index - keptEntries)
}

// propose hands the leader count entries in one message, the fastest way that the library offers.
func (c *cluster) propose(count int) error {
	c.entries = c.entries[:0]
	for range count {
		if len(c.payloads) == 0 {
			c.payloads = make([]byte, 256*payloadSize)
		}
		data := c.payloads[:payloadSize:payloadSize]
		c.payloads = c.payloads[payloadSize:]
		c.proposed++
		binary.LittleEndian.PutUint64(data, uint64(c.proposed))
		c.entries = append(c.entries, pb.Entry{Data: data})
	}
	return c.nodes[0].Step(pb.Message{Type: pb.MsgProp, From: 1, Entries: c.entries})
}

// runUntil handles events up to the given time. A proposeEvent repeats every millisecond until all proposals are made.
func (c *cluster) runUntil(end time.Duration, proposals int) error {
	for c.queue.heap[0].at <= end {
		e := c.queue.pop()
		c.now = e.at
		c.events++
		n := &c.nodes[e.node]
		var err error
		switch e.kind {
		case tickEvent:
			n.Tick()
			c.queue.push(event{at: e.at + tick, node: e.node, kind: tickEvent})
		case messageEvent:
			err = n.Step(c.inFlight[e.slot])
			c.freeSlots = append(c.freeSlots, e.slot)
		case proposeEvent:
			err = c.propose(1)
			if c.proposed < proposals {
				c.queue.push(event{at: e.at + time.Millisecond, kind: proposeEvent})
			}
		}
		if err != nil {
			return err
		}
		if err := c.drain(n); err != nil {
			return err
		}
	}
	return nil
}

// deliverAll delivers the leader's pending messages, and all that follow from them, in lockstep mode.
func (c *cluster) deliverAll() error {
	if err := c.drain(&c.nodes[0]); err != nil {
		return err
	}
	for i := 0; i < len(c.inFlight); i++ {
		c.events++
		n := &c.nodes[c.inFlight[i].To-1]
		if err := n.Step(c.inFlight[i]); err != nil {
			return err
		}
		if err := c.drain(n); err != nil {
			return err
		}
	}
	c.inFlight = c.inFlight[:0]
	return nil
}

// verify checks that every node applied every proposal in the same order.
func (c *cluster) verify() error {
	for _, n := range c.nodes {
		if n.applied != c.proposed || n.hash != c.nodes[0].hash {
			return errors.New("the state machines have not converged")
		}
	}
	return nil
}
