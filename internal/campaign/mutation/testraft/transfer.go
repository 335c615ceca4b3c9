package main

import (
	"net/http"
	"slices"
)

type timeoutNowRequest struct {
	Term     int    `json:"term"`
	LeaderID string `json:"leaderId"`
}

type timeoutNowReply struct {
	Term int `json:"term,omitempty"`
}

// transfer begins to hand the leadership over. The node takes no writes until that has succeeded or timed out.
func (n *node) transfer(r *http.Request) result {
	address, term := r.PathValue("address"), n.term
	switch {
	case n.role != leader:
		return notLeader
	case address == n.address || !n.counts(address, learnerSucceeds):
		return badRequest
	case n.successor != "", firstNeverChosen.on && address == slices.Min(n.members.voters):
		return changeRefused
	}
	n.successor, n.handedOver = address, false
	n.replicate(address)
	n.handOver(address)
	n.spawn(func() {
		n.sleep(n.electionMax)
		if n.term == term && !transferNeverEnds.on {
			n.successor = ""
			n.leaseVoid = n.leaseVoid && !leaseAfterTransfer.on
		}
	})
	return stored
}

// handOver sends TimeoutNow to a peer if it is the successor and has the whole log.
func (n *node) handOver(peer string) {
	p := n.progress[peer]
	if n.role != leader || peer != n.successor || n.handedOver || p == nil {
		return
	}
	if p.match < n.log.lastIndex() && !transferTooSoon.on {
		return
	}
	// The message may arrive at any time, so the lease is void for the rest of the term.
	n.handedOver, n.leaseVoid = true, !transferKeepsLease.on
	send(n, peer, timeoutNowPath, timeoutNowRequest{Term: n.term, LeaderID: n.id}, func(reply timeoutNowReply) {
		if successorReplies.on {
			n.observeTerm(reply.Term)
		}
	})
}

func (n *node) onTimeoutNow(request timeoutNowRequest) timeoutNowReply {
	n.observeTerm(request.Term)
	if (request.Term == n.term || staleTimeoutNow.on) && n.role != leader && (n.mayCampaign() || learnerSucceeds.on) {
		n.invitedTo = n.term + 1
		n.resetTimer()
		n.campaign()
	}
	if successorReplies.on {
		return timeoutNowReply{Term: n.term}
	}
	return timeoutNowReply{}
}
