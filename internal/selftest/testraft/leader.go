package main

import (
	"errors"
	"fmt"
	"log"
	"os"
	"syscall"
	"time"
)

// maxBatch limits the entries of an append, with -members.
const maxBatch = 8

var snapshotNeverSent = options.add("snapshot-never-sent", "a bug: a leader compacts its log, and sends no snapshot")

// progress is the leader's knowledge of one follower.
type progress struct {
	next, match int
	probing     bool // after a rejection, appends carry no entries until the follower accepts one
	busy        bool // a request is unanswered
	heard       time.Time
	granted     time.Time         // the start of the latest lease
	sent        int               // the highest index that has been sent
	abandoned   bool              // a bug has ended the replication after a failed call
	removed     bool              // later replies are from an earlier membership
	snapshot    *outgoingSnapshot // nil unless a snapshot is being sent in chunks
}

func (n *node) newProgress() *progress {
	return &progress{next: n.log.lastIndex() + 1, heard: time.Now()}
}

func (n *node) becomeLeader() {
	if electionRace.on {
		n.relock()
	}
	log.Printf("leader of term %d", n.term)
	n.learnAddresses()
	n.role, n.leaseVoid = leader, false
	if !transferOutlives.on {
		n.successor = ""
	}
	if winnerClearsVote.on {
		n.votedFor = ""
		n.saveTerm()
	}
	for _, peer := range n.peers {
		p := n.newProgress()
		if old := n.progress[peer]; old != nil && matchNotReset.on {
			p.match = old.match
		}
		n.progress[peer] = p
	}
	if initialConfiguration.on && n.log.lastIndex() == 0 || hiddenMembers.on {
		n.appendConfiguration()
	}
	if noOp.on && (!readNeedsWrite.on || n.log.lastIndex() == 0) {
		n.appendCommand(command{Op: "noop"})
		n.advanceCommit()
	}
	term := n.term
	if !n.hasLed || !heartbeatsStartOnce.on && !idleSilent.on {
		n.spawn(func() { n.sendHeartbeats(term) })
	}
	n.hasLed = true
}

// sendHeartbeats runs until the leadership that began in term ends.
func (n *node) sendHeartbeats(term int) {
	leading := func() bool { return n.role == leader && (n.term == term || leaderKeepsRole.on) }
	if leading() {
		n.broadcast()
	}
	for beat := 1; leading(); beat++ {
		n.sleep(n.heartbeat)
		if ownEntries.on && beat%5 == 0 && leading() {
			n.appendCommand(command{Op: "noop"})
		}
		if (checkQuorum.on || stepDownClearsVote.on) && leading() && !n.majorityAnswers() {
			n.stepDown()
			if stepDownClearsVote.on {
				n.votedFor = ""
			}
		}
		switch {
		case leading() && appendBuiltLater.on:
			n.sleep(5 * time.Millisecond)
			for _, peer := range n.peers {
				n.replicateIn(term, peer)
			}
		case leading() || deposedReplicates.on:
			n.broadcast()
		}
	}
}

var halfKeepsLeader = options.add("half-keeps-leader", "a bug: CheckQuorum is satisfied by half of the nodes")

func (n *node) majorityAnswers() bool {
	since := time.Now().Add(-n.electionMax)
	if !halfKeepsLeader.on {
		return n.majorityHeardSince(since)
	}
	heard := 1
	for _, p := range n.progress {
		if p.heard.After(since) {
			heard++
		}
	}
	return 2*heard >= n.size()
}

func (n *node) majorityHeardSince(t time.Time) bool {
	return n.quorum(learnerConfirms, func(peer string) bool { return n.progress[peer].heard.After(t) })
}

func (n *node) appendCommand(c command) {
	n.log.Entries = append(n.log.Entries, entry{Term: n.term, Command: c})
	n.saveLog()
}

func (n *node) appendConfiguration() {
	members := fmt.Sprintf("%d voters in term %d", n.size(), n.term)
	n.log.Entries = append(n.log.Entries, entry{Term: n.term, Command: command{Op: "noop"}, Configuration: members})
	n.saveLog()
}

func (n *node) broadcast() {
	for _, peer := range n.peers {
		n.replicate(peer)
	}
}

func (n *node) replicate(peer string) { n.replicateIn(n.term, peer) }

func (n *node) replicateIn(term int, peer string) {
	p := n.progress[peer]
	if p == nil || p.busy && oneInFlight.on {
		return
	}
	p.busy = true
	prev := min(p.next-1, n.log.lastIndex())
	if newestEntryOnly.on {
		prev = max(prev, n.log.lastIndex()-1)
	}
	if snapshotNeverSent.on {
		prev = max(prev, n.log.Snapshot.Index)
	}
	if strayChunkConfirmed.on { // the leader relies on the acknowledgement
		prev = max(prev, p.match)
	}
	probes := probesBySnapshot.on && time.Since(p.heard) > n.electionMax
	if (prev < n.log.Snapshot.Index || probes) && n.log.Snapshot.Index > 0 {
		n.sendSnapshot(peer)
		return
	}
	request := appendRequest{
		Term: term, LeaderID: n.id, PrevLogIndex: prev, PrevLogTerm: n.log.term(prev),
		Entries: []entry{}, LeaderCommit: n.commit + n.commitOffset,
	}
	if announcesLast.on {
		request.LeaderCommit = n.log.lastIndex()
	}
	if !p.probing && !p.abandoned {
		request.Entries = append(request.Entries, limited(n.log.after(prev))...)
	}
	if oneEntry.on {
		request.Entries = request.Entries[:min(1, len(request.Entries))]
	}
	if n.dynamic {
		request.Entries = request.Entries[:min(maxBatch, len(request.Entries))]
	}
	if idleNotResent.on && p.sent == n.log.lastIndex() && p.match > 0 {
		request.Entries = []entry{}
	}
	p.sent = max(p.sent, prev+len(request.Entries))
	built := time.Now()
	sendTo(n, p, peer, appendPath, request, func(reply appendReply) {
		if reply.Term == request.Term {
			p.extendLease(built)
		}
		n.onAppendReply(peer, request, reply)
	})
}

func (n *node) onAppendReply(peer string, request appendRequest, reply appendReply) {
	if !reply.Success && !appendReplyTermIgnored.on {
		n.observeTerm(reply.Term)
	}
	if sendsAfterCall.on && reply.Success && n.role != leader && n.progress[peer].next <= n.log.lastIndex() {
		n.replicate(peer) // the entries that have arrived during the call
	}
	if n.role != leader || request.Term != n.term && !oldReplyCounted.on {
		return
	}
	p := n.progress[peer]
	p.heard = time.Now()
	if reply.Success {
		end := request.PrevLogIndex + len(request.Entries)
		if lateReplyMovesMatch.on && len(request.Entries) > 0 || heartbeatMovesMatch.on && len(request.Entries) == 0 {
			end = n.log.lastIndex()
		}
		if batchAcksAll.on && len(request.Entries) == maxBatch {
			end = n.log.lastIndex()
		}
		if repliesAddUp.on && request.PrevLogIndex < p.match {
			end = min(p.match+len(request.Entries), n.log.lastIndex())
		}
		n.acknowledge(peer, end)
		return
	}
	if rejectionLoop.on {
		if !p.probing || request.PrevLogIndex == p.next-1 && len(request.Entries) == 0 {
			p.probing = true
			n.replicate(peer)
		}
		return
	}
	if rejectionsAddUp.on {
		p.next--
		return
	}
	if staleProgress.on && request.PrevLogIndex <= p.match { // a follower does not lose what it has acknowledged
		return
	}
	late := request.PrevLogIndex != min(p.next-1, n.log.lastIndex())
	if late || request.PrevLogIndex == 0 || noBacktracking.on {
		return
	}
	if termAsIndex.on && n.log.at(max(n.term, n.log.Snapshot.Index+1)).Term > n.term {
		return
	}
	p.next, p.probing = request.PrevLogIndex, true
	if reply.ConflictIndex > 0 {
		p.next = min(p.next, reply.ConflictIndex)
	}
	n.replicate(peer)
}

// acknowledge records that peer has the leader's log up to index.
func (n *node) acknowledge(peer string, index int) {
	p := n.progress[peer]
	fullBatch := n.dynamic && index-p.match >= maxBatch || *appendLimit > 0 && index-p.match >= int(*appendLimit)
	p.match, p.next = max(p.match, index), max(p.next, index+1)
	n.advanceCommit()
	n.handOver(peer)
	more := (oneEntry.on || oneInFlight.on || fullBatch) && !onHeartbeat.on && index < n.log.lastIndex()
	if (p.probing || more) && p.next == index+1 && n.role == leader {
		p.probing = false
		n.replicate(peer)
	}
}

func (n *node) advanceCommit() {
	if commitStopsAtOld.on && n.log.term(n.commit+1) != n.term {
		return
	}
	needed := n.majority()
	if commitMinority.on {
		needed = n.size() / 2
	}
	for index := n.log.lastIndex(); index > n.commit; index-- {
		copies, holds := 0, func(peer string) bool {
			return n.progress[peer].match > index || n.progress[peer].match == index && !commitLags.on
		}
		if n.counts(n.address, learnerCampaigns) && !ownCopyUncounted.on || removedLeaderCounts.on {
			copies++
		}
		for _, peer := range n.peers {
			if holds(peer) && n.counts(peer, learnerCommits) {
				copies++
			}
		}
		stored := copies >= needed && (jointCommitsByNew.on || n.outgoingAgree(holds))
		if stored && (n.log.term(index) == n.term || commitOldTerm.on) {
			n.commitTo(index)
			return
		}
	}
}

// sendTo is like send, and records when the follower's request has ended, with or without a reply.
func sendTo[Reply any](n *node, p *progress, peer, path string, request any, handle func(Reply)) {
	go func() {
		var reply Reply
		err := n.call(peer, path, request, &reply)
		n.mu.Lock()
		defer n.mu.Unlock()
		p.busy = false
		if resetEndsAppends.on && errors.Is(err, syscall.ECONNRESET) || timeoutEndsAppends.on && os.IsTimeout(err) {
			p.abandoned = true
		}
		if err == nil && !p.removed {
			handle(reply)
		}
	}()
}
