package main

import (
	"log"
	"math/rand/v2"
	"time"
)

type voteRequest struct {
	Term         int    `json:"term"`
	CandidateID  string `json:"candidateId"`
	LastLogIndex int    `json:"lastLogIndex"`
	LastLogTerm  int    `json:"lastLogTerm"`
	// Transfer permits the candidate to depose a working leader.
	Transfer bool `json:"transfer,omitempty"`
}

type voteReply struct {
	Term        int  `json:"term"`
	VoteGranted bool `json:"voteGranted"`
}

func (n *node) resetTimer() {
	switch {
	case fixedTimeout.on:
		n.timeout = n.electionMin
	case n.timeout == 0 || !timeoutDrawnOnce.on:
		n.timeout = n.electionMin + rand.N(n.electionMax-n.electionMin+1)
	}
	n.deadline = time.Now().Add(n.timeout)
	if wallDeadline.on {
		n.deadline = n.deadline.Round(0) // drops the monotonic reading
	}
	n.timer.Reset(n.timeout)
}

func (n *node) pollDeadline() {
	for range time.Tick(10 * time.Millisecond) {
		n.onTimeout()
	}
}

// onTimeout takes the lock itself.
func (n *node) onTimeout() {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.role == leader && !leaderTimesOut.on || time.Now().Before(n.deadline) {
		return
	}
	n.resetTimer()
	if n.role == candidate && noSecondElection.on || noFailover.on && !n.leaderSeen.IsZero() {
		return
	}
	if !n.mayCampaign() || n.joins && joinerPassive.on {
		return
	}
	if preVote.on && len(n.electorate()) > 0 {
		n.requestPreVotes()
	} else {
		n.campaign()
	}
}

func (n *node) voteRequest(term int) voteRequest {
	request := voteRequest{Term: term, CandidateID: n.id, LastLogIndex: n.lastLogIndex(), LastLogTerm: n.log.lastTerm()}
	if n.dynamic {
		request.Transfer = term == n.invitedTo
	}
	if claimsOwnTerm.on {
		request.LastLogTerm = term
	}
	if sameCandidateID.on {
		request.CandidateID = "0"
	}
	return request
}

// lastLogIndex returns the end of the log as vote requests number it.
func (n *node) lastLogIndex() int {
	if lastIndexFromZero.on {
		return max(n.log.lastIndex()-1, 0)
	}
	return n.log.lastIndex()
}

func (n *node) requestPreVotes() {
	request, round, granted := n.voteRequest(n.term+1), n.deadline, map[string]bool{}
	for _, peer := range n.electorate() {
		send(n, peer, preVotePath, request, func(reply voteReply) {
			if !reply.VoteGranted {
				n.observeTerm(reply.Term)
				return
			}
			granted[peer] = true
			won := n.quorum(learnerVotes, func(peer string) bool { return granted[peer] })
			// Whatever resets the timer also ends this round.
			if won && n.role != leader && n.term+1 == request.Term && n.deadline.Equal(round) {
				n.resetTimer()
				n.campaign()
			}
		})
	}
}

func (n *node) onPreVote(request voteRequest) voteReply {
	if preVoteResets.on {
		n.resetTimer()
	}
	hasLeader := n.role == leader || time.Since(n.leaderSeen) < n.electionMin
	return voteReply{Term: n.term, VoteGranted: request.Term > n.term && !hasLeader && n.upToDate(request)}
}

func (n *node) campaign() {
	if emptyLogAbstains.on && n.log.Snapshot.Index > 0 && len(n.log.Entries) == 0 && n.leaderSeen.IsZero() {
		return
	}
	if termReused.on && n.role == candidate {
		n.term--
	}
	if campaignHurries.on {
		n.deadline = time.Now()
		n.timer.Reset(n.heartbeat / 3)
	}
	n.role, n.term, n.votedFor = candidate, n.term+1, n.id
	if ownVoteForgotten.on || ownVoteNotSaved.on {
		n.votedFor = ""
	}
	n.saveTerm()
	if ownVoteNotSaved.on {
		n.votedFor = n.id
	}
	log.Printf("campaigning in term %d", n.term)
	n.votes, n.answered, n.granted = 0, map[string]bool{}, map[string]bool{}
	if n.counts(n.address, learnerCampaigns) {
		n.votes++
	}
	n.countVotes()
	request := n.voteRequest(n.term)
	n.spawn(func() {
		for n.role == candidate && n.term == request.Term {
			voters := n.electorate()
			if lastVoterUnasked.on {
				voters = voters[:len(voters)-1]
			}
			for _, peer := range voters {
				if !n.answered[peer] {
					send(n, peer, votePath, request, func(reply voteReply) { n.onVoteReply(peer, request, reply) })
				}
			}
			if askOnce.on || termReused.on {
				return
			}
			n.sleep(2 * n.heartbeat)
		}
	})
}

func (n *node) onVote(request voteRequest) voteReply {
	invited := request.Transfer && (n.role == leader || !successorRefused.on)
	if n.dynamic && !invited && !disloyal.on && n.protectsLeader() {
		return voteReply{Term: n.term}
	}
	if stickyLeader.on && !n.dynamic && n.role == follower && time.Since(n.leaderSeen) < n.electionMin {
		return voteReply{Term: n.term}
	}
	if leaderIgnoresVotes.on && n.role == leader {
		return voteReply{Term: n.term}
	}
	if staleLogKeeps.on && !n.upToDate(request) {
		return voteReply{Term: n.term}
	}
	if refusalResets.on {
		n.resetTimer()
	}
	if leaderKeepsRole.on && n.role == leader && request.Term > n.term {
		n.adoptTerm(request.Term)
	}
	n.observeTerm(request.Term)
	if refusalRecorded.on {
		defer func() { n.votedFor = request.CandidateID }()
	}
	if request.Term < n.term && !staleVoteGranted.on {
		return voteReply{Term: n.term}
	}
	if learnerRefuses.on && n.members.standing(n.address) == asLearner {
		return voteReply{Term: n.term}
	}
	if onlyFollowersVote.on && n.role != follower {
		return voteReply{Term: n.term}
	}
	if n.votedFor != "" && n.votedFor != request.CandidateID || !n.upToDate(request) {
		return voteReply{Term: n.term}
	}
	n.votedFor = request.CandidateID
	n.saveTerm()
	if !voteKeepsTimer.on {
		n.resetTimer()
	}
	return voteReply{Term: n.term, VoteGranted: true}
}

// upToDate reports whether the candidate's log is at least as up to date as this node's.
func (n *node) upToDate(request voteRequest) bool {
	index, term := n.lastLogIndex(), n.log.lastTerm()
	switch {
	case noLogComparison.on, lastTermCompacted.on && len(n.log.Entries) == 0:
		return true
	case transferSkipsLogs.on && request.Transfer:
		return true
	case lengthBeforeTerm.on:
		return request.LastLogIndex > index || request.LastLogIndex == index && request.LastLogTerm >= term
	case onlyTermCompared.on:
		return request.LastLogTerm >= term
	}
	return request.LastLogTerm > term || request.LastLogTerm == term && request.LastLogIndex >= index
}

func (n *node) onVoteReply(peer string, request voteRequest, reply voteReply) {
	if !reply.VoteGranted && !voteReplyTermIgnored.on {
		n.observeTerm(reply.Term)
	}
	counts := n.role == candidate && (request.Term == n.term || oldVoteCounted.on)
	if !counts && (n.role != follower || !followerCountsVotes.on) {
		return
	}
	if n.answered[peer] && !voteCountedTwice.on {
		return
	}
	n.answered[peer], n.granted[peer] = true, reply.VoteGranted
	if (reply.VoteGranted || refusalCounted.on) && n.counts(peer, learnerVotes) {
		n.votes++
	}
	if len(n.answered) == len(n.peers) || !allVotesAwaited.on {
		n.countVotes()
	}
}

func (n *node) countVotes() {
	needed := n.majority()
	if halfWins.on {
		needed = (n.size() + 1) / 2
	}
	if n.votes >= needed && (jointElectsByNew.on || n.outgoingAgree(func(peer string) bool { return n.granted[peer] })) {
		n.becomeLeader()
	}
}
