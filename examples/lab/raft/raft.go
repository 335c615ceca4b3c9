// Package raft is the example of docs/lab.md. It has the interface of MIT's Raft lab, and one deliberate bug. It only
// elects leaders, so it is no solution of the lab.
package raft

import (
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"6.5840/labrpc"
)

const (
	tick, heartbeat, minTimeout = 10 * time.Millisecond, 100 * time.Millisecond, 400 * time.Millisecond
	noVote                      = -1
)

// The messages of the lab.
type (
	ApplyMsg struct {
		CommandValid bool
		Command      any
		CommandIndex int
	}
	RequestVoteArgs  struct{ Term, CandidateID int }
	RequestVoteReply struct {
		Term        int
		VoteGranted bool
	}
	AppendEntriesArgs  struct{ Term, LeaderID int }
	AppendEntriesReply struct {
		Term    int
		Success bool
	}
)

// Raft is one peer.
type Raft struct {
	peers     []*labrpc.ClientEnd
	me        int
	persister *Persister

	mu                           sync.Mutex
	currentTerm, votedFor, votes int
	leads                        bool
	// due is the time of a leader's next heartbeat, and otherwise of the next election.
	due time.Time
}

// Make starts a peer.
func Make(peers []*labrpc.ClientEnd, me int, persister *Persister, applyCh chan ApplyMsg) *Raft {
	rf := &Raft{peers: peers, me: me, persister: persister, votedFor: noVote}
	if state := persister.ReadRaftState(); len(state) > 0 {
		if _, err := fmt.Sscan(string(state), &rf.currentTerm, &rf.votedFor); err != nil {
			panic(err)
		}
	}
	rf.resetTimer()
	go func() {
		for range time.Tick(tick) {
			rf.tick()
		}
	}()
	return rf
}

// GetState returns the term, and reports whether the peer believes it is the leader.
func (rf *Raft) GetState() (int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return rf.currentTerm, rf.leads
}

// Start refuses every command.
func (rf *Raft) Start(command any) (index, term int, isLeader bool) { return -1, -1, false }

// RequestVote handles a candidate's request.
func (rf *Raft) RequestVote(args *RequestVoteArgs, reply *RequestVoteReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.observe(args.Term)
	reply.Term = rf.currentTerm
	if args.Term == rf.currentTerm && (rf.votedFor == noVote || rf.votedFor == args.CandidateID) {
		rf.votedFor = args.CandidateID
		reply.VoteGranted = true
		rf.resetTimer()
	}
}

// AppendEntries handles a leader's heartbeat.
func (rf *Raft) AppendEntries(args *AppendEntriesArgs, reply *AppendEntriesReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.observe(args.Term)
	reply.Term, reply.Success = rf.currentTerm, args.Term == rf.currentTerm
	if reply.Success {
		rf.resetTimer()
	}
}

func (rf *Raft) persist() { rf.persister.Save(fmt.Append(nil, rf.currentTerm, rf.votedFor), nil) }

func (rf *Raft) resetTimer() {
	rf.due = time.Now().Add(minTimeout + rand.N(minTimeout))
}

func (rf *Raft) observe(term int) {
	if term <= rf.currentTerm {
		return
	}
	if rf.leads {
		rf.resetTimer()
	}
	rf.currentTerm, rf.votedFor, rf.leads = term, noVote, false
	rf.persist()
}

func (rf *Raft) tick() {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if time.Now().Before(rf.due) {
		return
	}
	send := rf.sendHeartbeat
	rf.due = time.Now().Add(heartbeat)
	if !rf.leads {
		send = rf.askForVote
		rf.currentTerm, rf.votedFor, rf.votes = rf.currentTerm+1, rf.me, 1
		rf.persist()
		rf.resetTimer()
	}
	for i, peer := range rf.peers {
		if i != rf.me {
			go send(peer, rf.currentTerm)
		}
	}
}

func (rf *Raft) askForVote(peer *labrpc.ClientEnd, term int) {
	var reply RequestVoteReply
	if !peer.Call("Raft.RequestVote", &RequestVoteArgs{term, rf.me}, &reply) {
		return
	}
	rf.mu.Lock()
	defer rf.mu.Unlock()
	rf.observe(reply.Term)
	if !reply.VoteGranted || rf.currentTerm != term {
		return
	}
	rf.votes++
	if rf.votes == len(rf.peers)/2+1 {
		rf.leads, rf.due = true, time.Now()
	}
}

func (rf *Raft) sendHeartbeat(peer *labrpc.ClientEnd, term int) {
	var reply AppendEntriesReply
	if peer.Call("Raft.AppendEntries", &AppendEntriesArgs{term, rf.me}, &reply) {
		rf.mu.Lock()
		defer rf.mu.Unlock()
		rf.observe(reply.Term)
	}
}
