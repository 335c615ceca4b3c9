package verdict

import (
	"slices"
	"time"

	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

const (
	// resentSnapshots is the number of repetitions from which a stall is put down to the snapshot.
	resentSnapshots = 3
	// loopCycles and loopRounds are the repetitions and the time after which a wait for a snapshot loop is given up.
	loopCycles, loopRounds = 100, 2
)

const (
	snapshotReceived   = "{node} has received the snapshot of index {index} from {peer} {count} times, "
	snapshotRefused    = snapshotReceived + "and replies that it has not installed it"
	snapshotUnanswered = snapshotReceived + "and never acknowledged it"
)

// snapshotStall describes a follower that does not catch up although its leader keeps sending it one snapshot.
func (p *progress) snapshotStall(f failure.Fields) stall {
	s := p.wire(f.Node).Snapshot
	f.Index = s.Index
	switch {
	case s.Cycles >= resentSnapshots:
		f.Count = s.Cycles + 1
		return stall{stuckAtSnapshot, "{node} has accepted the snapshot of index {index} from {peer} {count} times, " +
			"and rejected the next append each time", f}
	case s.Repeats >= resentSnapshots:
		f.Count = s.Repeats + 1
		return stall{stuckAtSnapshot, "{node} has accepted the snapshot of index {index} from {peer} {count} times, " +
			"and {peer} sends it again instead of the next entry", f}
	case s.Copies > resentSnapshots && p.lacksSnapshot(f.Node):
		f.Count = s.Copies
		if s.Refused > 0 {
			return stall{stuckNoSnapshot, snapshotRefused, f}
		}
		return stall{stuckNoSnapshot, snapshotUnanswered, f}
	}
	return stall{}
}

// lacksSnapshot reports whether a node is held up by the last snapshot that has reached it. It is not if it has shown
// those entries in any term, if it has accepted the snapshot in a reply without an index, or if its leader has returned
// to appends.
func (p *progress) lacksSnapshot(id raftdef.NodeID) bool {
	w, log := p.wire(id), p.r.watch.Status(p.r.watch.Node(id))
	s := w.Snapshot
	has := max(w.Acked, log.Commit) >= s.Index || log.LastIndex >= s.Index && s.Term > 0 && log.LastTerm >= s.Term
	return !has && s.Accepted == 0 && s.Rejections <= s.Copies
}

// stillLoops reports whether a node is in a snapshot loop that the run has already found.
func (p *progress) stillLoops(id raftdef.NodeID) bool {
	return p.r.continuation.passedLoop(id) && p.wire(id).Snapshot.Repeats >= resentSnapshots
}

// rejects reports whether the current stall is that of a follower which meets a condition and does not catch up.
func (p *progress) rejects(meets func(raftdef.NodeID) bool) bool {
	s := p.stall()
	return (s.kind == stuckRejecting || s.kind == stuckBehind) && meets(s.fields.Node)
}

// loopWatch detects a run that only repeats itself: a follower installs a snapshot, accepts no append and gets the
// same snapshot again, while neither the term nor the leader's commit index changes. Only a commit can lead to a newer
// snapshot. The leader's log grows without one, because the new client repeats its write.
type loopWatch struct {
	state loopState
	// since is when that state was first seen, and cycles the count at that time.
	since  time.Duration
	cycles uint64
}

type loopState struct {
	node             raftdef.NodeID
	term             raftdef.Term
	snapshot, commit raftdef.Index
}

// endless reports whether waiting any longer would only repeat the loop.
func (l *loopWatch) endless(p *progress) bool {
	if !p.onWire() {
		return false
	}
	// The other nodes have the whole bound, so their stall does not end the wait.
	if stranded := p.r.watch.Stranded; slices.ContainsFunc(p.nodes, stranded) && p.rejects(stranded) {
		return true
	}
	var s stall
	for _, id := range p.nodes {
		if s.kind == nil && p.wire(id).Snapshot.Repeats >= resentSnapshots {
			s = p.stall()
		}
	}
	if s.kind != stuckAtSnapshot {
		*l = loopWatch{}
		return false
	}
	f, now := &s.fields, p.r.Now()
	if p.stillLoops(f.Node) {
		return true
	}
	led := p.wire(f.Peer)
	state := loopState{f.Node, f.Term, f.Index, led.Commit}
	if !led.CommitKnown { // any entry may have been committed
		state.commit = led.Last
	}
	if state != l.state || f.Count < l.cycles {
		*l = loopWatch{state, now, f.Count}
	}
	return f.Count-l.cycles >= loopCycles && now-l.since >= loopRounds*p.round(p.nodes, p.latency(p.nodes))
}
