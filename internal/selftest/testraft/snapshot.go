package main

import (
	"errors"
	"log"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"time"
)

var probesBySnapshot = options.add("probes-by-snapshot", "a silent follower is sent the snapshot until it answers")

type snapshotRequest struct {
	Term              int               `json:"term"`
	LeaderID          string            `json:"leaderId"`
	LastIncludedIndex int               `json:"lastIncludedIndex"`
	LastIncludedTerm  int               `json:"lastIncludedTerm"`
	Data              map[string]string `json:"data"`
	Members           string            `json:"members,omitempty"`
	// Chunk replaces Data with the option chunks.
	*Chunk
}

type snapshotReply struct {
	Term int `json:"term"`
	// Restart asks for the first chunk again.
	Restart bool `json:"restart,omitempty"`
}

// compact replaces the applied entries with a snapshot, once there are enough of them.
func (n *node) compact() {
	if n.snapshotEvery <= 0 || n.commit-n.log.Snapshot.Index < n.snapshotEvery || leaderCompacts.on && n.role != leader {
		return
	}
	if compactionStaysBusy.on && n.saveFailed {
		return
	}
	if keepsLog.on && n.commit >= n.keptUntil && n.role == leader && n.followerNeedsLog() {
		n.keptUntil = n.commit + n.snapshotEvery
	}
	if n.commit < n.keptUntil {
		return
	}
	n.takeSnapshot()
}

// onSnapshotRequest serves an operator's request for a snapshot.
func (n *node) onSnapshotRequest(*http.Request) result {
	n.takeSnapshot()
	return result{status: http.StatusOK}
}

func (n *node) takeSnapshot() {
	compacted := raftLog{Snapshot: snapshot{Index: n.commit, Term: n.log.term(n.commit), Data: maps.Clone(n.data)}}
	compacted.Snapshot.Members = n.snapshotMembers()
	if !compactionDropsSuffix.on {
		compacted.Entries = n.log.after(n.commit)
	}
	if compactionRace.on {
		n.relock()
	}
	n.log = compacted
	if compactionRemovesLog.on {
		if err := errors.Join(os.Remove(filepath.Join(n.dir, logFile)), syncDir(n.dir)); err != nil {
			log.Fatal(err)
		}
	}
	n.saveLog()
}

// followerNeedsLog reports whether a follower is well behind, and has answered lately.
func (n *node) followerNeedsLog() bool {
	for _, p := range n.progress {
		if n.commit-p.match > n.snapshotEvery/2 && time.Since(p.heard) < 2*n.electionMax {
			return true
		}
	}
	return false
}

func (n *node) compactPeriodically() {
	for {
		n.sleep(5 * time.Minute)
		n.compact()
	}
}

func (n *node) sendSnapshot(peer string) {
	p, s := n.progress[peer], n.log.Snapshot
	if sendsChunks() && p.snapshot == nil {
		var err error
		p.snapshot, err = newOutgoingSnapshot(s)
		if err != nil {
			log.Fatal(err)
		}
	}
	if dataUnsent.on {
		s.Data = nil
	}
	var part *Chunk
	transfer := p.snapshot
	if transfer != nil {
		s, part = transfer.snapshot, transfer.nextChunk()
	}
	request := snapshotRequest{
		Term: n.term, LeaderID: n.id, LastIncludedIndex: s.Index, LastIncludedTerm: s.Term, Data: s.Data,
		Members: s.Members, Chunk: part,
	}
	sendTo(n, p, peer, snapshotPath, request, func(reply snapshotReply) {
		n.observeTerm(reply.Term)
		if n.role != leader || n.term != request.Term {
			return
		}
		p.heard = time.Now()
		switch {
		case transfer != p.snapshot || part != nil && part.Offset != transfer.offset: // it answers a repeated chunk
		case reply.Restart:
			transfer.offset = 0
		case part != nil && !part.Done:
			transfer.offset += len(part.Bytes)
			n.sendSnapshot(peer)
		default:
			p.snapshot = nil
			n.acknowledge(peer, s.Index)
		}
	})
}

func (n *node) onSnapshot(request snapshotRequest) snapshotReply {
	if staleSnapshotResets.on {
		n.resetTimer()
	}
	if request.Term < n.term && !staleSnapshot.on {
		return snapshotReply{Term: n.term}
	}
	n.follow(request.Term)
	if !chunkKeepsTimer.on || request.Chunk == nil || request.Done {
		n.resetTimer()
	}
	s := snapshot{Index: request.LastIncludedIndex, Term: request.LastIncludedTerm, Data: request.Data}
	s.Members = request.Members
	if snapshotRewinds.on && s.Index > n.log.Snapshot.Index && s.Index < n.commit {
		n.log, n.commit = raftLog{}, 0
	}
	if s.Index <= n.commit && !oldSnapshotInstalled.on {
		return snapshotReply{Term: n.term}
	}
	if part := request.Chunk; part != nil {
		fits := n.receiveChunk(s.Index, part)
		if !fits || !part.Done && !firstChunkInstalls.on {
			return snapshotReply{Term: n.term, Restart: !fits && !strayChunkConfirmed.on}
		}
		var err error
		s.Data, err = n.takeIncoming(part)
		if err != nil {
			log.Fatal(err)
		}
	}
	installed, data := raftLog{Snapshot: s}, n.data
	matches := n.log.term(s.Index) == s.Term || conflictSurvives.on && s.Index <= n.log.lastIndex()
	if matches && !snapshotDropsSuffix.on {
		installed.Entries = n.log.after(s.Index)
	}
	if installClearsVote.on {
		n.votedFor = ""
	}
	n.log = installed
	n.saveLog()
	n.restoreSnapshot()
	if stateNotRestored.on {
		n.data = data
	}
	if !installIgnores.on {
		n.refreshMembers()
	}
	log.Printf("installed a snapshot at index %d", s.Index)
	return snapshotReply{Term: n.term}
}
