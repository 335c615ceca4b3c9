package main

import (
	"context"
	"log"
	"time"
)

// watchLeader starts an election whenever the timer expires.
func (n *node) watchLeader() {
	for {
		n.mu.Lock()
		if n.role == leader {
			n.resetTimer()
		} else if !time.Now().Before(n.deadline) {
			n.campaign()
		}
		wait := min(time.Until(n.deadline), minTimeout)
		n.mu.Unlock()
		time.Sleep(wait)
	}
}

func (n *node) campaign() {
	n.state.Term++
	n.state.VotedFor, n.role = n.name, candidate
	n.persist()
	n.resetTimer()
	last := n.lastIndex()
	request := &VoteRequest{
		Term: n.state.Term, CandidateId: n.name, LastLogIndex: last, LastLogTerm: n.state.Log[last].Term,
	}
	votes := 1
	for _, p := range n.peers {
		go func() {
			ctx, cancel := context.WithTimeout(context.Background(), rpcTimeout)
			defer cancel()
			reply, err := p.RequestVote(ctx, request)
			if err != nil {
				return
			}
			n.mu.Lock()
			defer n.mu.Unlock()
			n.observe(reply.Term)
			if reply.VoteGranted && n.role == candidate && n.state.Term == request.Term {
				if votes++; n.isMajority(votes) {
					n.lead()
				}
			}
		}()
	}
}

func (n *node) lead() {
	log.Printf("%s leads term %d", n.name, n.state.Term)
	n.role = leader
	for _, p := range n.peers {
		p.next, p.match = n.lastIndex()+1, 0
		go n.replicate(p, n.state.Term)
	}
	n.propose(&Entry{}) // entries of earlier terms commit only together with one of this term
}

// RequestVote grants at most one vote per term, to a candidate whose log is at least as up to date as this node's.
func (n *node) RequestVote(_ context.Context, request *VoteRequest) (*VoteReply, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.observe(request.Term)
	last := n.lastIndex()
	lastTerm := n.state.Log[last].Term
	upToDate := request.LastLogTerm > lastTerm || request.LastLogTerm == lastTerm && request.LastLogIndex >= last
	free := n.state.VotedFor == "" || n.state.VotedFor == request.CandidateId
	granted := request.Term == n.state.Term && free && upToDate
	if granted {
		n.state.VotedFor = request.CandidateId
		n.persist()
		n.resetTimer()
	}
	return &VoteReply{Term: n.state.Term, VoteGranted: granted}, nil
}
