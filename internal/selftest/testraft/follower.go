package main

import (
	"errors"
	"time"
)

type appendRequest struct {
	Term         int     `json:"term"`
	LeaderID     string  `json:"leaderId"`
	PrevLogIndex int     `json:"prevLogIndex"`
	PrevLogTerm  int     `json:"prevLogTerm"`
	Entries      []entry `json:"entries"`
	LeaderCommit int     `json:"leaderCommit"`
}

type appendReply struct {
	Term          int  `json:"term"`
	Success       bool `json:"success"`
	ConflictIndex int  `json:"conflictIndex,omitempty"`

	mismatch bool
}

func (r appendReply) rpcError() error {
	if r.mismatch && rejectByError.on {
		return errors.New("log does not match")
	}
	return nil
}

func (n *node) onAppend(request appendRequest) appendReply {
	if staleAppendResets.on {
		n.resetTimer()
	}
	if request.Term < n.term && refusalWithoutTerm.on {
		return appendReply{}
	}
	if request.Term < n.term && !staleAppendAccepted.on {
		return appendReply{Term: n.term}
	}
	if winnerIgnored.on && n.role == candidate && request.Term == n.term {
		return appendReply{Term: n.term}
	}
	if voteNamesLeader.on && n.role == candidate && request.Term == n.term {
		n.votedFor = request.LeaderID
		n.saveTerm()
	}
	n.follow(request.Term)
	n.leaderID = request.LeaderID
	if appendRace.on {
		n.relock()
	}
	if compactedRefused.on && request.PrevLogIndex < n.log.Snapshot.Index {
		n.resetTimer()
		return appendReply{Term: n.term}
	}
	matches := n.matches(request.PrevLogIndex, request.PrevLogTerm)
	if (len(request.Entries) > 0 || !heartbeatNoReset.on) && (matches || !rejectionKeepsTimer.on) {
		n.resetTimer()
	}
	if !matches {
		reply := appendReply{Term: n.term, ConflictIndex: n.conflictIndex(request.PrevLogIndex), mismatch: true}
		if dropsConflict.on && n.log.truncate(request.PrevLogIndex-1) {
			n.saveLog()
		}
		return reply
	}
	if appendsStayRefused.on && n.saveFailed && len(request.Entries) > 0 {
		n.sleep(n.heartbeat)
		return appendReply{Term: n.term}
	}
	replaces := len(request.Entries) > 0 && request.PrevLogIndex < n.log.lastIndex()
	lastChange := n.log.lastChange(n.log.lastIndex())
	changed := n.merge(request.PrevLogIndex, request.Entries)
	if changed && !entriesNotSaved.on && (!replaces || !truncationNotSaved.on) {
		n.saveLog()
	}
	if changed {
		n.noteMerged(request.Entries, lastChange > request.PrevLogIndex)
	}
	checked := request.PrevLogIndex + len(request.Entries)
	if commitUnchecked.on || batchCommitsAll.on && len(request.Entries) == maxBatch {
		checked = n.log.lastIndex()
	}
	if !commitNotLearned.on {
		n.commitTo(min(request.LeaderCommit-n.commitOffset, checked))
	}
	return appendReply{Term: n.term, Success: true}
}

// follow accepts the sender of a request as the leader of term.
func (n *node) follow(term int) {
	if !appendTermIgnored.on {
		n.observeTerm(term)
	}
	if stepBackClearsVote.on && n.role == candidate {
		n.votedFor = ""
	}
	if n.role != candidate || !loserKeepsRole.on {
		n.stepDown()
	}
	n.leaderSeen = time.Now()
	if voteCleared.on && n.votedFor != "" {
		n.votedFor = ""
		n.saveTerm()
	}
}

// matches reports whether the log has the leader's entry at index.
func (n *node) matches(index, term int) bool {
	switch {
	case index < n.log.Snapshot.Index:
		return true // compacted entries are committed
	case index > n.log.lastIndex():
		return prevIndexUnchecked.on
	}
	return n.log.term(index) == term || prevTermUnchecked.on || laterTermMatches.on && n.log.term(index) > term
}

// conflictIndex returns the index at which the leader should retry after a mismatch at index, or 0 for no hint.
func (n *node) conflictIndex(index int) int {
	if !fastBacktrack.on {
		return 0
	}
	if index > n.log.lastIndex() {
		return n.log.lastIndex() + 1
	}
	for index > n.log.Snapshot.Index+1 && n.log.term(index-1) == n.log.term(index) {
		index--
	}
	return index
}

// merge stores the entries that follow prev, and reports whether the log changed.
func (n *node) merge(prev int, entries []entry) (changed bool) {
	for i, e := range entries {
		index := prev + 1 + i
		if index <= n.log.Snapshot.Index {
			continue
		}
		if suffixKept.on && index <= n.log.lastIndex() && n.log.term(index) != e.Term {
			n.log.Entries[index-n.log.Snapshot.Index-1], changed = e, true
		}
		if n.log.term(index) != e.Term && !conflictKept.on {
			n.log.truncate(index - 1)
		}
		if index > n.log.lastIndex() || appendDuplicates.on {
			n.log.Entries, changed = append(n.log.Entries, e), true
		}
	}
	if lateAppendTruncates.on || heartbeatTruncates.on && len(entries) == 0 {
		changed = n.log.truncate(prev+len(entries)) || changed
	}
	return changed
}
