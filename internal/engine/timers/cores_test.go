package timers_test

import (
	"time"

	"raftsim/internal/engine/timers"
	"raftsim/internal/fault"
	"raftsim/raft/raftdef"
)

// ticking is a limit of a core with CheckQuorum, whose timers are exact to within 10 ms.
func ticking(name, code string, right, wrong time.Duration, script func(*bench, time.Duration)) limit {
	return limit{"core/" + name, code, timers.State, right, wrong, func(b *bench, d time.Duration) {
		b.Configure(timers.Settings{
			Timeouts: raftdef.Timeouts{ElectionMin: 150 * ms, ElectionMax: 300 * ms, Heartbeat: 50 * ms},
			Tick:     6 * ms, CheckQuorum: true, StepDown: time.Minute,
		})
		script(b, d)
	}}
}

func (b *bench) follows() {
	b.after(50*ms).receives(2, raftdef.MsgAppendEntries, 1)
	b.Sent(2, &raftdef.Message{Kind: raftdef.MsgAppendReply, Term: 1})
}

var coreLimits = []limit{
	ticking("rejected append", "election-early", 140*ms, 139*ms, campaignAfter((*bench).follows)),
	ticking("snapshot", "timer-not-restarted", 140*ms, 139*ms, campaignAfter(func(b *bench) {
		b.after(100*ms).receives(2, raftdef.MsgInstallSnapshot, 1)
	})),
	ticking("deposed", "timer-not-restarted", 140*ms, 139*ms, campaignAfter(func(b *bench) {
		b.wins()
		b.leads(time.Second, 50*ms, 2)
		b.monitor.Node(2).Shows(&raftdef.Status{Role: raftdef.Leader, Term: 3}, true)
		b.becomes(raftdef.Follower, 3, raftdef.None, raftdef.None)
	})),
	ticking("next pre-vote", "timer-not-restarted", 140*ms, 139*ms, func(b *bench, d time.Duration) {
		ask := &raftdef.Message{Kind: raftdef.MsgRequestPreVote, Term: 1}
		b.after(200*ms).Sent(2, ask)
		b.after(50*ms).Sent(2, ask) // a retry
		b.receives(2, raftdef.MsgPreVoteReply, 1)
		b.after(d).Sent(2, ask)
	}),
	ticking("pre-vote", "timer-restarted-needlessly", 170*ms, 171*ms, postponedBy(raftdef.MsgRequestPreVote)),
	ticking("reply", "timer-restarted-needlessly", 170*ms, 171*ms, postponedBy(raftdef.MsgVoteReply)),
	ticking("lease", "vote-despite-leader", 140*ms, 139*ms, func(b *bench, d time.Duration) {
		b.follows()
		b.after(d).receives(3, raftdef.MsgRequestVote, 2)
		b.becomes(raftdef.Follower, 2, 3, raftdef.None)
	}),
	ticking("lease", "lease-overrun", 160*ms, 161*ms, func(b *bench, d time.Duration) {
		b.follows()
		b.after(d).receives(3, raftdef.MsgRequestVote, 2)
		b.after(20 * ms)
	}),
	ticking("hears only candidates", "step-down-late", 220*ms, 221*ms, func(b *bench, d time.Duration) {
		b.wins()
		b.leads(300*ms, 50*ms)
		b.receives(2, raftdef.MsgRequestPreVote, 2)
		b.leads(d, 50*ms)
	}),
	ticking("leader", "heartbeats-too-frequent", 25*ms, 17*ms, func(b *bench, d time.Duration) {
		b.wins()
		b.leads(2*time.Second, d, 2)
	}),
	ticking("leader", "learner-heartbeat-late", 85*ms, 86*ms, func(b *bench, d time.Duration) {
		b.members.Voters, b.members.Learners = b.members.Voters[:1], b.members.Voters[1:]
		b.wins()
		b.leads(time.Second, d, 2)
	}),
	ticking("timeouts shortened", "transfer-not-aborted", 395*ms, 396*ms, func(b *bench, d time.Duration) {
		b.wins()
		b.Pace(fault.Pace{Change: fault.TransferAccepted, Peer: 3})
		b.Configure(timers.Settings{
			Timeouts: raftdef.Timeouts{ElectionMin: 60 * ms, ElectionMax: 80 * ms, Heartbeat: 50 * ms}, Tick: 6 * ms,
		})
		b.Pace(fault.Pace{Change: fault.TimeoutsSet})
		b.leads(d, 50*ms, 2)
		b.Requested(true, 0)
		b.Refused()
	}),
	ticking("elected again", "transfer-lingers", 10*ms, 30*ms, func(b *bench, d time.Duration) {
		b.wins()
		b.Pace(fault.Pace{Change: fault.TransferAccepted, Peer: 3})
		b.becomes(raftdef.Follower, 3, raftdef.None, raftdef.None)
		b.after(200 * ms).campaigns()
		b.after(175*ms).becomes(raftdef.Leader, 4, 1, 1)
		b.after(d).Requested(true, 0)
		b.Refused()
	}),
}
