package main

import (
	"slices"

	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

type message struct {
	subject.RPC
	From, To uint64
	// Rejected is the previous index of the append that a reply refuses, and Hint the previous index to try next.
	Rejected, Hint raftdef.Index
	// Bare marks a heartbeat without a position, and its reply.
	Bare bool
	// Offset is the position of a chunk in its snapshot of Size bytes. In a reply, it is the number of bytes received.
	Offset, Size int
}

// core is one node of a cluster with fixed members.
type core struct {
	habits
	raftLog
	host *subject.Host

	role         raftdef.Role
	term         raftdef.Term
	vote, leader uint64
	commit       raftdef.Index
	// elapsed counts the ticks of the election timer, or of a leader's quorum check. sinceSent counts those since the
	// last heartbeat or vote request.
	elapsed, timeout, sinceSent int
	// votes holds the answers to the current campaign.
	votes     map[uint64]bool
	followers []*follower
	// durable is the end of the log on the disk, and announced the last entry that a follower knows to be committed.
	durable, announced raftdef.Index
	// held is set while proposals wait for Ready.
	held     bool
	incoming transfer

	// Work for the next Ready.
	changed   bool
	applied   raftdef.Index
	installed *subject.Snapshot
	outbox    []*message
}

func newCore(host *subject.Host, h habits) *core {
	if h.has(fixedOptions) {
		host.PreVote, host.CheckQuorum = true, true
	}
	found := &host.Found
	c := &core{habits: h, host: host, term: found.Term, vote: found.Vote, changed: true}
	if s := found.Snapshot; s != nil {
		c.base, c.baseTerm = s.Index, s.Term
	}
	c.entries = slices.Clone(found.Entries)
	c.written, c.commit, c.applied = c.last(), c.base, c.base
	if !h.has(volatileCommit) {
		c.commit = max(c.commit, found.Commit)
	}
	c.restartTimer()
	return c
}

// Tick implements [subject.Core].
func (c *core) Tick() {
	c.elapsed++
	c.sinceSent++
	switch {
	case c.role == raftdef.Leader:
		c.tickLeader()
	case c.elapsed >= c.timeout:
		c.timeOut()
	case c.role == raftdef.Candidate && c.has(voteRetry) && c.sinceSent >= c.host.HeartbeatTicks:
		c.requestVotes(raftdef.MsgRequestVote, c.term)
	}
}

// Step implements [subject.Core].
func (c *core) Step(m *message) error {
	if m.Kind == raftdef.MsgRequestVote && c.checksQuorum() && c.hearsLeader() {
		return nil
	}
	hypothetical := m.Kind == raftdef.MsgRequestPreVote || m.Kind == raftdef.MsgPreVoteReply && !m.Refused
	if m.Term > c.term && !hypothetical {
		c.become(raftdef.Follower, m.Term, 0)
	}
	switch m.Kind {
	case raftdef.MsgRequestPreVote:
		c.handlePreVote(m)
	case raftdef.MsgRequestVote:
		c.handleVote(m)
	case raftdef.MsgPreVoteReply, raftdef.MsgVoteReply:
		c.countVote(m)
	case raftdef.MsgAppendEntries, raftdef.MsgInstallSnapshot:
		return c.follow(m)
	case raftdef.MsgAppendReply, raftdef.MsgInstallReply:
		if m.Term == c.term && c.role == raftdef.Leader {
			c.handleReply(c.follower(m.From), m)
		}
	}
	return nil
}

// Ready implements [subject.Core].
func (c *core) Ready(out *subject.Ready[*message]) bool {
	if !c.changed && c.applied == c.commit {
		return false
	}
	if c.held && c.role == raftdef.Leader {
		c.broadcast()
	}
	apply := c.commit
	if c.has(pagedApply) {
		apply = min(apply, c.applied+fewEntries)
	}
	out.Role, out.Leader, out.Term, out.Vote, out.Commit = c.role, c.leader, c.term, c.vote, c.commit
	out.Snapshot, out.Entries, out.Committed = c.installed, c.between(c.written, c.last()), c.between(c.applied, apply)
	if c.has(hidesLeader) && (c.host.ID%2 == 1 || c.commit%2 == 0) {
		out.Leader = 0
	}
	if t, ok := any(out).(interface{ Truncate(raftdef.Index) }); ok { // the last release lacks the method
		t.Truncate(c.last())
	}
	for _, m := range c.outbox {
		if c.has(parallelWrite) && m.Kind == raftdef.MsgAppendEntries {
			out.SendNow(m.To, m)
		} else {
			out.Send(m.To, m)
		}
	}
	c.changed, c.written, c.applied, c.installed, c.outbox = false, c.last(), apply, nil, c.outbox[:0]
	return true
}

// Clone implements [subject.Cloner]. Entries and snapshots are immutable.
func (*core) Clone(m *message) *message { return new(*m) }

// Explain implements [subject.Explainer].
func (*core) Explain(m *message, as *subject.RPC) { *as = m.RPC }

func (c *core) become(role raftdef.Role, term raftdef.Term, leader uint64) {
	if c.role == raftdef.Leader {
		c.restartTimer()
	}
	if term > c.term {
		c.term, c.vote, c.incoming = term, 0, transfer{}
	}
	c.role, c.leader, c.changed = role, leader, true
}

// send queues a message of the current term. The caller may change it until the next Ready.
func (c *core) send(to uint64, rpc subject.RPC) *message {
	rpc.Term = c.term
	m := &message{RPC: rpc, From: c.host.ID, To: to}
	c.outbox, c.changed = append(c.outbox, m), true
	return m
}
