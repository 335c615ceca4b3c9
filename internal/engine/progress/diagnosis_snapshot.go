package progress

import (
	"raftsim/internal/engine/observe"
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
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
func (env *Env) snapshotStall(f failure.Fields) stall {
	s := env.Wire(f.Node).Snapshot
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
	case s.Copies > resentSnapshots && env.lacksSnapshot(f.Node):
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
func (env *Env) lacksSnapshot(id raftdef.NodeID) bool {
	w, log := env.Wire(id), env.Watch.Status(env.Watch.Node(id))
	s := w.Snapshot
	has := max(w.Acked, log.Commit) >= s.Index || log.LastIndex >= s.Index && s.Term > 0 && log.LastTerm >= s.Term
	return !has && s.Accepted == 0 && s.Rejections <= s.Copies
}

// StillLoops reports whether a node is in a snapshot loop that the run has already found.
func (env *Env) StillLoops(id raftdef.NodeID) bool {
	return env.KnownLoop(id) && env.Wire(id).Snapshot.Repeats >= resentSnapshots
}

// IsSnapshotLoop reports whether a finding is that of a follower which takes no entry after its snapshot.
func IsSnapshotLoop(f *observe.Finding) bool {
	return f.Property == script.Progress && f.Code == stuckAtSnapshot.Code
}
