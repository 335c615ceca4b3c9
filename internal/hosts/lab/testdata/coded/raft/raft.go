// Package raft is a small Raft with the lab's interface. It answers appends with a code, and has one bug:
// RequestVote saves the vote only if the request has raised the term.
package raft

import (
	"bytes"
	"encoding/gob"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"6.5840/labrpc"
)

const heartbeat, minTimeout = 100 * time.Millisecond, 400 * time.Millisecond

const (
	batch = 50   // the most entries in one append
	chunk = 4096 // the most snapshot bytes in one message
)

// The values of AppendEntriesReply.Status.
const (
	refused = iota
	stored
)

type (
	ApplyMsg struct {
		CommandValid, SnapshotValid               bool
		Command                                   any
		Snapshot                                  []byte
		CommandIndex, SnapshotTerm, SnapshotIndex int
	}
	Entry struct {
		Term    int
		Command any
	}
	RequestVoteArgs  struct{ Term, CandidateID, LastLogIndex, LastLogTerm int }
	RequestVoteReply struct {
		Term        int
		VoteGranted bool
	}
	AppendEntriesArgs struct {
		Term, LeaderID, PrevLogIndex, PrevLogTerm, LeaderCommit int
		Entries                                                 []Entry
	}
	AppendEntriesReply struct {
		Term, Status, ConflictIndex int
		To                          int // the leader that asked
	}
	InstallSnapshotArgs struct {
		Term, LeaderID, LastIncludedIndex, LastIncludedTerm, Offset int
		Data                                                        []byte
		Done                                                        bool
	}
	InstallSnapshotReply struct {
		Term    int
		Success bool
	}
	saved struct {
		Term, Vote, Base int
		Log              []Entry
	}
)

type Raft struct {
	mu        sync.Mutex
	changed   *sync.Cond
	peers     []*labrpc.ClientEnd
	persister *Persister
	heard     chan struct{} // restarts the election timer

	me, currentTerm, votedFor, base, commitIndex int
	log                                          []Entry // log[0] has the index base
	role                                         string
	nextIndex, matchIndex                        []int
	sending                                      map[[2]int]bool // by peer and term
	snapshot, partial                            []byte
	partialOf                                    [2]int // the term and index of the snapshot in partial
}

func Make(peers []*labrpc.ClientEnd, me int, persister *Persister, applyCh chan ApplyMsg) *Raft {
	rf := &Raft{peers: peers, me: me, persister: persister, votedFor: -1, log: []Entry{{}}, role: "follower"}
	rf.changed, rf.heard, rf.sending = sync.NewCond(&rf.mu), make(chan struct{}, 1), map[[2]int]bool{}
	var s saved
	if gob.NewDecoder(bytes.NewReader(persister.ReadRaftState())).Decode(&s) == nil {
		rf.currentTerm, rf.votedFor, rf.base, rf.log = s.Term, s.Vote, s.Base, s.Log
		rf.snapshot, rf.commitIndex = persister.ReadSnapshot(), s.Base
	}
	go rf.ticker()
	go rf.applier(applyCh)
	return rf
}

func (rf *Raft) last() int        { return rf.base + len(rf.log) - 1 }
func (rf *Raft) termAt(i int) int { return rf.log[i-rf.base].Term }

func (rf *Raft) persist() {
	var b bytes.Buffer
	if err := gob.NewEncoder(&b).Encode(saved{rf.currentTerm, rf.votedFor, rf.base, rf.log}); err != nil {
		panic(err)
	}
	rf.persister.Save(b.Bytes(), rf.snapshot)
}

func (rf *Raft) resetTimer() {
	select {
	case rf.heard <- struct{}{}:
	default:
	}
}

func (rf *Raft) observe(term int) {
	if term > rf.currentTerm {
		if rf.role == "leader" {
			rf.resetTimer()
		}
		rf.currentTerm, rf.votedFor, rf.role = term, -1, "follower"
		rf.persist()
	}
}

func (rf *Raft) commit(index int) {
	rf.commitIndex = max(rf.commitIndex, index)
	rf.changed.Signal()
}

func (rf *Raft) GetState() (int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	return rf.currentTerm, rf.role == "leader"
}

func (rf *Raft) Start(command any) (int, int, bool) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.role != "leader" {
		return -1, rf.currentTerm, false
	}
	rf.log = append(rf.log, Entry{rf.currentTerm, command})
	rf.persist()
	rf.broadcast()
	return rf.last(), rf.currentTerm, true
}

func (rf *Raft) Snapshot(index int, snapshot []byte) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if index > rf.base {
		rf.log, rf.base, rf.snapshot = slices.Clone(rf.log[index-rf.base:]), index, snapshot
		rf.persist()
	}
}

func (rf *Raft) applier(applyCh chan ApplyMsg) {
	for applied := 0; ; {
		rf.mu.Lock()
		for applied >= rf.commitIndex {
			rf.changed.Wait()
		}
		m := ApplyMsg{SnapshotValid: true, Snapshot: rf.snapshot, SnapshotIndex: rf.base, SnapshotTerm: rf.log[0].Term}
		if applied >= rf.base {
			m = ApplyMsg{CommandValid: true, CommandIndex: applied + 1, Command: rf.log[applied+1-rf.base].Command}
		}
		applied = max(applied+1, rf.base)
		rf.mu.Unlock()
		applyCh <- m
	}
}

func (rf *Raft) ticker() {
	for {
		rf.mu.Lock()
		was, wait := rf.role, minTimeout+rand.N(minTimeout)
		if was == "leader" {
			rf.broadcast()
			wait = heartbeat
		}
		rf.mu.Unlock()
		select {
		case <-rf.heard:
		case <-time.After(wait):
			rf.mu.Lock()
			if was != "leader" && rf.role != "leader" {
				rf.role = "candidate"
				rf.campaign()
			}
			rf.mu.Unlock()
		}
	}
}

func (rf *Raft) campaign() {
	rf.currentTerm, rf.votedFor = rf.currentTerm+1, rf.me
	rf.persist()
	args, votes := RequestVoteArgs{rf.currentTerm, rf.me, rf.last(), rf.termAt(rf.last())}, 1
	for p := range rf.peers {
		go func() {
			var reply RequestVoteReply
			if p == rf.me || !rf.peers[p].Call("Raft.RequestVote", &args, &reply) {
				return
			}
			rf.mu.Lock()
			defer rf.mu.Unlock()
			if rf.observe(reply.Term); !reply.VoteGranted || rf.currentTerm != args.Term || rf.role != "candidate" {
				return
			}
			if votes++; 2*votes > len(rf.peers) {
				rf.role, rf.matchIndex, rf.nextIndex = "leader", make([]int, len(rf.peers)), nil
				for range rf.peers {
					rf.nextIndex = append(rf.nextIndex, rf.last()+1)
				}
				rf.resetTimer()
			}
		}()
	}
}

func (rf *Raft) RequestVote(args *RequestVoteArgs, reply *RequestVoteReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	newTerm := args.Term > rf.currentTerm
	rf.observe(args.Term)
	reply.Term = rf.currentTerm
	term := rf.termAt(rf.last())
	current := args.LastLogTerm > term || args.LastLogTerm == term && args.LastLogIndex >= rf.last()
	if args.Term == rf.currentTerm && current && (rf.votedFor == -1 || rf.votedFor == args.CandidateID) {
		rf.votedFor, reply.VoteGranted = args.CandidateID, true
		if newTerm { // BUG: a vote in a term that the node already knew must be saved too
			rf.persist()
		}
		rf.resetTimer()
	}
}

// follow reports whether a leader's message is of the current term.
func (rf *Raft) follow(term int) bool {
	if rf.observe(term); term < rf.currentTerm {
		return false
	}
	rf.role = "follower"
	rf.resetTimer()
	return true
}

func (rf *Raft) AppendEntries(args *AppendEntriesArgs, reply *AppendEntriesReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	reply.To = args.LeaderID
	current, prev := rf.follow(args.Term), args.PrevLogIndex
	if reply.Term, reply.ConflictIndex = rf.currentTerm, rf.last()+1; !current || prev > rf.last() {
		return
	}
	if prev > rf.base && rf.termAt(prev) != args.PrevLogTerm { // go back to the start of the conflicting term
		reply.ConflictIndex = prev
		for reply.ConflictIndex > rf.base+1 && rf.termAt(reply.ConflictIndex-1) == rf.termAt(prev) {
			reply.ConflictIndex--
		}
		return
	}
	for i, e := range args.Entries {
		if at := prev + 1 + i; at > rf.last() || at > rf.base && rf.termAt(at) != e.Term {
			rf.log = append(rf.log[:at-rf.base], args.Entries[i:]...)
			rf.persist()
			break
		}
	}
	rf.commit(min(args.LeaderCommit, prev+len(args.Entries)))
	reply.Status, reply.ConflictIndex = stored, 0
}

func (rf *Raft) InstallSnapshot(args *InstallSnapshotArgs, reply *InstallSnapshotReply) {
	rf.mu.Lock()
	defer rf.mu.Unlock()
	reply.Success = rf.follow(args.Term)
	reply.Term = rf.currentTerm
	index, id := args.LastIncludedIndex, [2]int{args.Term, args.LastIncludedIndex}
	if !reply.Success || index <= rf.commitIndex {
		return
	}
	if args.Offset == 0 {
		rf.partial, rf.partialOf = nil, id
	}
	if rf.partialOf != id || args.Offset != len(rf.partial) {
		reply.Success = false
		return
	}
	if rf.partial = append(rf.partial, args.Data...); !args.Done {
		return
	}
	if index <= rf.last() && rf.termAt(index) == args.LastIncludedTerm {
		rf.log = rf.log[index-rf.base:]
	} else {
		rf.log = []Entry{{Term: args.LastIncludedTerm}}
	}
	rf.base, rf.snapshot, rf.partial = index, rf.partial, nil
	rf.persist()
	rf.commit(index)
}

func (rf *Raft) broadcast() {
	for p := range rf.peers {
		if p != rf.me {
			rf.replicate(p)
		}
	}
}

func (rf *Raft) replicate(p int) {
	prev := rf.nextIndex[p] - 1
	if key := [2]int{p, rf.currentTerm}; prev < rf.base && !rf.sending[key] {
		rf.sending[key] = true
		go rf.sendSnapshot(p, InstallSnapshotArgs{rf.currentTerm, rf.me, rf.base, rf.log[0].Term, 0, nil, false}, rf.snapshot)
		return
	}
	prev = max(prev, rf.base)
	entries := slices.Clone(rf.log[prev+1-rf.base : min(prev+batch, rf.last())+1-rf.base])
	go rf.sendAppend(p, AppendEntriesArgs{rf.currentTerm, rf.me, prev, rf.termAt(prev), rf.commitIndex, entries})
}

func (rf *Raft) sendAppend(p int, args AppendEntriesArgs) {
	var reply AppendEntriesReply
	ok := rf.peers[p].Call("Raft.AppendEntries", &args, &reply)
	rf.mu.Lock()
	defer rf.mu.Unlock()
	if rf.observe(reply.Term); !ok || rf.currentTerm != args.Term {
		return
	}
	if reply.Status == stored {
		rf.acknowledged(p, args.PrevLogIndex+len(args.Entries))
	} else {
		rf.nextIndex[p] = max(rf.matchIndex[p]+1, min(rf.nextIndex[p], reply.ConflictIndex))
	}
}

func (rf *Raft) sendSnapshot(p int, args InstallSnapshotArgs, data []byte) {
	reply := InstallSnapshotReply{Success: true}
	for ; reply.Success && !args.Done; args.Offset += chunk {
		end := min(args.Offset+chunk, len(data))
		args.Data, args.Done, reply = data[args.Offset:end], end == len(data), InstallSnapshotReply{}
		for tries := 0; tries < 5 && !rf.peers[p].Call("Raft.InstallSnapshot", &args, &reply); tries++ {
			time.Sleep(heartbeat)
		}
	}
	rf.mu.Lock()
	defer rf.mu.Unlock()
	delete(rf.sending, [2]int{p, args.Term})
	if rf.observe(reply.Term); reply.Success && rf.currentTerm == args.Term {
		rf.acknowledged(p, args.LastIncludedIndex)
	}
}

func (rf *Raft) acknowledged(p, index int) {
	rf.matchIndex[p], rf.matchIndex[rf.me] = max(rf.matchIndex[p], index), rf.last()
	rf.nextIndex[p] = rf.matchIndex[p] + 1
	copies := slices.Clone(rf.matchIndex)
	slices.Sort(copies)
	if i := copies[(len(copies)-1)/2]; i > rf.commitIndex && rf.termAt(i) == rf.currentTerm {
		rf.commit(i)
	}
}
