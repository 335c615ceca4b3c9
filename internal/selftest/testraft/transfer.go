package main

import (
	"net/http"
	"slices"
	"time"
)

type timeoutNowRequest struct {
	Term     int    `json:"term"`
	LeaderID string `json:"leaderId"`
	// AwaitIndex, if set, is the leader's last entry, which the successor must have before it campaigns.
	AwaitIndex int `json:"awaitIndex,omitempty"`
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
	n.handedOver = n.handedOver || handOverOnlyAtOnce.on
	n.spawn(func() {
		n.sleep(n.electionMax)
		if n.term == term && !transferNeverEnds.on {
			n.successor = ""
			n.leaseVoid = n.leaseVoid && !leaseAfterTransfer.on
		}
	})
	return stored
}

// handOver sends TimeoutNow to a peer if it is the successor and has the whole log, or will wait for it.
func (n *node) handOver(peer string) {
	p := n.progress[peer]
	if n.role != leader || peer != n.successor || n.handedOver || p == nil {
		return
	}
	if p.match < n.log.lastIndex() && !transferTooSoon.on && !successorWaits.on {
		return
	}
	// The message may arrive at any time, so the lease is void for the rest of the term.
	n.handedOver, n.leaseVoid = true, !transferKeepsLease.on
	request := timeoutNowRequest{Term: n.term, LeaderID: n.id}
	if successorWaits.on && !transferTooSoon.on {
		request.AwaitIndex = n.log.lastIndex()
	}
	send(n, peer, timeoutNowPath, request, func(reply timeoutNowReply) {
		if successorReplies.on {
			n.observeTerm(reply.Term)
		}
	})
}

func (n *node) onTimeoutNow(request timeoutNowRequest) timeoutNowReply {
	n.observeTerm(request.Term)
	if request.AwaitIndex > 0 && !n.awaitEntry(request.AwaitIndex, request.Term) {
		return timeoutNowReply{}
	}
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

// awaitEntry waits for an entry of a term, and reports whether it has arrived within an election timeout.
func (n *node) awaitEntry(index, term int) bool {
	for began := time.Now(); !n.matches(index, term); n.sleep(n.heartbeat / 10) {
		if time.Since(began) > n.electionMax {
			return false
		}
	}
	return true
}
