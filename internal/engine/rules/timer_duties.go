package rules

import (
	"slices"

	"raftsim/internal/failure"
	"raftsim/internal/wire"
)

// timerDuty says whether a message postpones its receiver's next election. A duty follows from the cost of the wrong
// behavior, so that a harmless departure from Figure 2 of the Raft paper is no failure.
type timerDuty string

const (
	// Without the restart, a node deposes a working leader.
	mustPostpone timerDuty = "must"
	// The message cannot repeat by itself, or its sender can win.
	mayPostpone timerDuty = "may"
	// The message comes once per timeout of its sender, so it prevents elections only if the timeouts are unequal.
	shouldNotPostpone timerDuty = "should not"
	// The message can come at every heartbeat from a node that cannot lead, and then prevents all elections.
	mustNotPostpone timerDuty = "must not"
)

// timerRow gives the duty for some messages.
type timerRow struct {
	message string
	kinds   []wire.Kind
	duty    timerDuty
	// situation shows the duty, and broken is the failure for a breach. A breach without one is a warning.
	situation string
	broken    *failure.Kind
	// aged is set if [checkTimerRestarts] measures the duty.
	aged timerTrial
}

// timerDuties covers every kind of message. The manual has the same table.
func timerDuties() []timerRow {
	of := func(kinds ...wire.Kind) []wire.Kind { return kinds }
	appends, snapshots := of(wire.Append, wire.Heartbeat), of(wire.Snapshot)
	replies := of(wire.VoteReply, wire.PreVoteReply, wire.AppendReply, wire.HeartbeatReply, wire.SnapshotReply)
	return []timerRow{
		{"a granted vote", of(wire.Vote), mustPostpone, timerAfterVote, voteKeepsTimer, voteWithAgedTimer},
		{"an accepted append", appends, mustPostpone, quietFollower, timerNotReset, nil},
		{"a mismatched append", appends, mustPostpone, timerAfterRejection, rejectionKeepsTimer, rejectWithAgedTimer},
		{"a chunk of a snapshot", snapshots, mustPostpone, slowChunks, chunkKeepsTimer, nil},
		{"a whole snapshot", snapshots, mayPostpone, "", nil, nil},
		{"a granted pre-vote", of(wire.PreVote), mayPostpone, "", nil, nil},
		{"a TimeoutNow", of(wire.TimeoutNow), mayPostpone, "", nil, nil},
		{"a reply", replies, mayPostpone, "", nil, nil},
		{"a refused vote", of(wire.Vote), shouldNotPostpone, againstStale, nil, nil},
		{"a refused pre-vote", of(wire.PreVote), shouldNotPostpone, againstStale, nil, nil},
		{"an append of an earlier term", appends, mustNotPostpone, timeoutAmidAppends, electionPostponed, nil},
		{"a snapshot of an earlier term", snapshots, mustNotPostpone, timeoutAmidSnapshots, electionPostponed, nil},
	}
}

// timerRowFor returns the first row with a duty for a kind of message, or the zero row.
func timerRowFor(duty timerDuty, kind wire.Kind) timerRow {
	for _, row := range timerDuties() {
		if row.duty == duty && slices.Contains(row.kinds, kind) {
			return row
		}
	}
	return timerRow{}
}
