package main

import (
	"context"
	"slices"
	"time"
)

// propose appends an entry to the leader's log, and returns its index.
func (n *node) propose(e *Entry) int64 {
	e.Term = n.state.Term
	n.state.Log = append(n.state.Log, e)
	n.persist()
	n.notify()
	return n.lastIndex()
}

// replicate sends a peer entries and heartbeats for as long as the node leads a term.
func (n *node) replicate(p *peer, term int64) {
	for {
		n.mu.Lock()
		if !n.leads(term) {
			n.mu.Unlock()
			return
		}
		request := &AppendRequest{
			Term: term, LeaderId: n.name, PrevLogIndex: p.next - 1, PrevLogTerm: n.state.Log[p.next-1].Term,
			Entries: slices.Clone(n.state.Log[p.next:]), LeaderCommit: n.commit,
		}
		changed := n.changed
		n.mu.Unlock()

		ctx, cancel := context.WithTimeout(context.Background(), rpcTimeout)
		reply, err := p.AppendEntries(ctx, request)
		cancel()
		if err != nil {
			time.Sleep(heartbeat)
			continue
		}
		if n.handleReply(p, request, reply); reply.Success {
			select {
			case <-changed:
			case <-time.After(heartbeat):
			}
		}
	}
}

func (n *node) handleReply(p *peer, request *AppendRequest, reply *AppendReply) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.observe(reply.Term); !n.leads(request.Term) {
		return
	}
	if !reply.Success {
		p.next = max(p.next-1, 1)
		return
	}
	p.match = request.PrevLogIndex + int64(len(request.Entries))
	p.next = p.match + 1
	copies := 1
	for _, other := range n.peers {
		if other.match >= p.match {
			copies++
		}
	}
	if n.isMajority(copies) && n.state.Log[p.match].Term == n.state.Term {
		n.commitTo(p.match)
	}
}

// AppendEntries adds the leader's entries to the log, and replaces the entries that conflict with them.
func (n *node) AppendEntries(_ context.Context, request *AppendRequest) (*AppendReply, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.observe(request.Term); request.Term < n.state.Term {
		return &AppendReply{Term: n.state.Term}, nil
	}
	n.role = follower
	n.resetTimer()
	prev := request.PrevLogIndex
	if prev > n.lastIndex() {
		return &AppendReply{Term: n.state.Term}, nil
	}
	for i, e := range request.Entries {
		if index := prev + 1 + int64(i); index > n.lastIndex() || n.state.Log[index].Term != e.Term {
			n.state.Log = append(n.state.Log[:index], request.Entries[i:]...)
			n.persist()
			break
		}
	}
	n.commitTo(min(request.LeaderCommit, prev+int64(len(request.Entries))))
	return &AppendReply{Term: n.state.Term, Success: true}, nil
}
