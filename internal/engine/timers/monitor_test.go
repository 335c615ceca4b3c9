package timers_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/timers"
	"raftsim/internal/failure"
	"raftsim/internal/fault"
	"raftsim/internal/wire"
	"raftsim/internal/wire/transport"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

const ms = time.Millisecond

// bench scripts what n1 does in a cluster of three. Its timeouts are 150 to 300 ms, with a heartbeat every 50 ms.
type bench struct {
	*timers.Node
	monitor *timers.Monitor
	world   *sim.World
	members raftdef.Configuration
	status  [4]raftdef.Status
	codes   []string
	former  []string
	detail  string
	calls   uint64
}

func (b *bench) Members(raftdef.NodeID) *raftdef.Configuration { return &b.members }
func (b *bench) Intact(raftdef.NodeID) bool                    { return true }
func (b *bench) Status(id raftdef.NodeID) raftdef.Status       { return b.status[id] }

func (b *bench) Confirms(id raftdef.NodeID, selected func(raftdef.NodeID) bool) bool {
	return b.Quorum(id, selected)
}

func (b *bench) Quorum(_ raftdef.NodeID, selected func(raftdef.NodeID) bool) bool {
	return len(slices.DeleteFunc([]raftdef.NodeID{1, 2, 3}, selected)) <= 1
}

func (b *bench) Breach(k *failure.Kind, f failure.Fields) {
	if f.Node == 1 && !slices.Contains(b.codes, k.Code) {
		b.codes = append(b.codes, k.Code)
		b.former, b.detail = append(b.former, f.CodesWas...), f.Expand(k.Detail)
	}
}

func newBench(t *testing.T, e timers.Evidence) *bench {
	members, err := raftdef.NewConfiguration([]raftdef.NodeID{1, 2, 3})
	require.NoError(t, err)
	b := &bench{world: sim.New(sim.Config{}), members: members}
	b.monitor = timers.New(b.world, b, 3, e, e == timers.Exact)
	b.Node = b.monitor.Node(1)
	b.Boot(timers.Settings{
		Timeouts:    raftdef.Timeouts{ElectionMin: 150 * ms, ElectionMax: 300 * ms, Heartbeat: 50 * ms},
		CheckQuorum: e == timers.Exact, StepDown: 500 * ms,
	})
	if e != timers.Wire {
		b.becomes(raftdef.Follower, 1, raftdef.None, 2)
	}
	return b
}

// after ends the current event, and starts another.
func (b *bench) after(d time.Duration) *bench {
	if b.Due(b.world.Now()) {
		b.Check()
	}
	at := b.world.Now() + d
	b.world.At(at, func() {})
	b.world.RunUntil(at)
	return b
}

func (b *bench) becomes(role raftdef.Role, term raftdef.Term, vote, leader raftdef.NodeID) {
	s := &b.status[1]
	s.Role, s.Term, s.Vote, s.Leader = role, term, vote, leader
	b.Shows(s, true)
}

func (b *bench) campaigns() { b.becomes(raftdef.Candidate, b.status[1].Term+1, 1, raftdef.None) }

func (b *bench) receives(from raftdef.NodeID, kind raftdef.MessageKind, term raftdef.Term) {
	m := &raftdef.Message{Kind: kind, Term: term, AppendReply: raftdef.AppendReply{Success: kind == raftdef.MsgAppendReply}}
	usual := b.ReceivedUsual(from, m, b.world.Now(), uint64(b.world.Event()))
	if !usual {
		b.Received(from, m)
	}
}

func (b *bench) beats() {
	m := &raftdef.Message{Kind: raftdef.MsgAppendEntries, Term: b.status[1].Term}
	for _, to := range []raftdef.NodeID{2, 3} {
		usual := b.SentUsual(to, m, b.world.Now())
		if !usual {
			b.Sent(to, m)
		}
	}
}

func (b *bench) wins() {
	b.after(200 * ms).campaigns()
	b.after(ms).becomes(raftdef.Leader, 2, 1, 1)
}

// leads sends heartbeats for a time, which some peers answer at once.
func (b *bench) leads(length, interval time.Duration, answering ...raftdef.NodeID) {
	for ; length > 0; length -= interval {
		b.beats()
		for _, id := range answering {
			b.receives(id, raftdef.MsgAppendReply, 2)
		}
		b.after(min(interval, length))
	}
}

// accepts delivers an append of term 1 on the wire, and answers it.
func (b *bench) accepts() {
	b.calls++
	q := &wire.Message{Kind: wire.Append, From: 2, To: 1, Term: 1, Arrival: b.calls}
	b.Read(q)
	b.Wrote(&wire.Message{Kind: wire.AppendReply, From: 1, To: 2, Term: 1, OK: true, Request: q})
}

// leaderCampaigned shows an election without pre-votes.
func (b *bench) leaderCampaigned() {
	b.monitor.Node(2).Wrote(&wire.Message{Kind: wire.Vote, From: 2, To: 3, Term: 1})
	b.monitor.Node(2).Stop() // or else silence toward it would be evidence too
}

func campaignAfter(prepare func(*bench)) func(*bench, time.Duration) {
	return func(b *bench, d time.Duration) {
		prepare(b)
		b.after(d).campaigns()
	}
}

func heartbeats(b *bench) {
	for range 9 {
		b.after(50*ms).receives(2, raftdef.MsgAppendEntries, 1)
	}
}

func paced(p fault.Pace) func(*bench) { return func(b *bench) { b.after(ms).Pace(p) } }

func postponedBy(kind raftdef.MessageKind) func(*bench, time.Duration) {
	return campaignAfter(func(b *bench) {
		b.after(200 * ms).campaigns()
		b.after(140*ms).receives(3, kind, 1)
	})
}

func transferFor(b *bench, d time.Duration) {
	b.wins()
	b.Pace(fault.Pace{Change: fault.TransferAccepted, Peer: 3})
	b.leads(d, 50*ms, 2)
	b.Requested(true, 0)
}

// limit is a script with a duration on either side of a limit.
type limit struct {
	name, code   string
	evidence     timers.Evidence
	right, wrong time.Duration
	script       func(*bench, time.Duration)
}

var limits = []limit{
	{"boot", "election-early", timers.Exact, 150 * ms, 149 * ms, campaignAfter(func(*bench) {})},
	{"append", "election-early", timers.Exact, 150 * ms, 149 * ms, campaignAfter(heartbeats)},
	{"append", "election-late", timers.Exact, 300 * ms, 301 * ms, campaignAfter(heartbeats)},
	{"vote", "election-early", timers.Exact, 150 * ms, 149 * ms, campaignAfter(func(b *bench) {
		b.after(100*ms).becomes(raftdef.Follower, 2, 3, raftdef.None)
	})},
	{"no event", "election-late", timers.Exact, 300 * ms, 301 * ms, func(b *bench, d time.Duration) { b.after(d) }},
	{"slow clock", "election-early", timers.Exact, 300 * ms, 296 * ms,
		campaignAfter(paced(fault.Pace{Change: fault.ClockSet, Drift: -500_000}))},
	{"clock set back", "election-late", timers.Exact, 1300 * ms, 1301 * ms,
		campaignAfter(paced(fault.Pace{Change: fault.ClockSet, By: -time.Second}))},
	{"clock set back in a lease", "election-late", timers.Exact, 1400 * ms, 1401 * ms, campaignAfter(func(b *bench) {
		b.Configure(timers.Settings{
			Timeouts: raftdef.Timeouts{ElectionMin: 150 * ms, ElectionMax: 300 * ms, Heartbeat: 50 * ms},
			Lease:    100 * ms,
		})
		b.Pace(fault.Pace{Change: fault.ClockSet, By: -time.Second})
	})},
	{"pause", "election-late", timers.Exact, 200 * ms, 201 * ms, campaignAfter(func(b *bench) {
		b.after(100 * ms).Pace(fault.Pace{Change: fault.Waits})
		b.after(time.Second).Pace(fault.Pace{Change: fault.Runs})
	})},
	{"fault of another node", "election-early", timers.Exact, 150 * ms, 149 * ms, campaignAfter(func(b *bench) {
		b.monitor.Node(2).Pace(fault.Pace{Change: fault.JitterStarts})
	})},
	{"forced earlier", "election-early", timers.Exact, 150 * ms, 149 * ms, campaignAfter(func(b *bench) {
		b.after(ms).Pace(fault.Pace{Change: fault.TimerForced})
		b.campaigns()
		b.after(200 * ms).campaigns()
	})},
	{"refusal", "timer-restarted-by-refused-vote", timers.Exact, 160 * ms, 161 * ms, postponedBy(raftdef.MsgRequestVote)},
	{"stale append", "timer-restarted-without-leader", timers.Exact, 160 * ms, 161 * ms,
		postponedBy(raftdef.MsgAppendEntries)},
	{"innocent append", "election-late", timers.Exact, 160 * ms, 301 * ms, postponedBy(raftdef.MsgAppendEntries)},
	{"starved", "election-late", timers.Exact, 100 * ms, 101 * ms, func(b *bench, d time.Duration) {
		for range 3 {
			b.after(d).receives(3, raftdef.MsgAppendEntries, 0)
		}
	}},
	{"slow sync", "election-late", timers.State, 1600 * ms, 1700 * ms,
		campaignAfter(paced(fault.Pace{Change: fault.Stalls, By: time.Second}))},
	{"narrow range", "timeouts-repeat", timers.Exact, 10 * ms, time.Microsecond, func(b *bench, d time.Duration) {
		for i := range time.Duration(12) {
			b.after(150*ms + i*d).campaigns()
		}
	}},
	{"repeated sequence", "timeouts-repeat", timers.Exact, 1, 0, func(b *bench, d time.Duration) {
		for i := range time.Duration(6) {
			b.after(150*ms + i%3*70*ms + i*d).campaigns()
		}
	}},
	{"leader", "first-heartbeat-late", timers.Exact, 25 * ms, 26 * ms, func(b *bench, d time.Duration) {
		b.wins()
		b.after(d).beats()
	}},
	{"leader", "heartbeat-late", timers.Exact, 75 * ms, 76 * ms, func(b *bench, d time.Duration) {
		b.wins()
		b.leads(time.Second, d, 2)
	}},
	{"leader", "heartbeats-too-frequent", timers.Exact, 50 * ms, 30 * ms, func(b *bench, d time.Duration) {
		b.wins()
		b.leads(2*time.Second, d, 2)
	}},
	{"clock step", "heartbeats-too-frequent", timers.Exact, 50 * ms, time.Second, func(b *bench, d time.Duration) {
		b.wins()
		b.leads(time.Second, 50*ms, 2)
		for range 5 {
			b.Pace(fault.Pace{Change: fault.ClockSet, By: time.Second})
			for range d / (50 * ms) {
				b.beats()
			}
		}
		b.leads(time.Second, 50*ms, 2)
	}},
	{"leader", "retry-late", timers.Exact, 900 * ms, 2 * time.Second, func(b *bench, d time.Duration) {
		b.wins()
		b.status[1].LastIndex, b.status[1].Commit = 5, 5
		b.leads(d, 50*ms, 2)
	}},
	{"timeouts per node", "retry-late", timers.Exact, 900 * ms, 2 * time.Second, func(b *bench, d time.Duration) {
		b.world.Faults().Open(&fault.Fault{Kind: fault.Timeouts, Nodes: []raftdef.NodeID{2}})
		b.wins()
		b.status[1].LastIndex, b.status[1].Commit = 5, 5
		b.leads(d, 50*ms, 2)
	}},
	{"leader", "leader-without-quorum", timers.Exact, 500 * ms, 501 * ms, func(b *bench, d time.Duration) {
		b.wins()
		b.leads(d, 50*ms)
	}},
	{"leader", "step-down-early", timers.Exact, 100 * ms, 99 * ms, func(b *bench, d time.Duration) {
		b.wins()
		b.leads(time.Second, 50*ms, 2)
		b.leads(d, 50*ms)
		b.becomes(raftdef.Follower, 2, 1, raftdef.None)
	}},
	{"vote", "leader-supports-candidate", timers.Exact, 100 * ms, 99 * ms, func(b *bench, d time.Duration) {
		leadsUnanswered(b, d)
		b.receives(3, raftdef.MsgRequestVote, 3)
		b.becomes(raftdef.Follower, 3, 3, raftdef.None)
	}},
	{"pre-vote", "leader-supports-candidate", timers.Exact, 100 * ms, 99 * ms, func(b *bench, d time.Duration) {
		b.configure(true, false)
		leadsUnanswered(b, d)
		b.grantsPreVote()
	}},
	{"lease", "vote-despite-leader", timers.Exact, 150 * ms, 149 * ms, func(b *bench, d time.Duration) {
		heartbeats(b)
		b.after(d).receives(3, raftdef.MsgRequestVote, 2)
		b.becomes(raftdef.Follower, 2, 3, raftdef.None)
	}},
	{"lease", "lease-overrun", timers.Exact, 150 * ms, 151 * ms, func(b *bench, d time.Duration) {
		heartbeats(b)
		b.after(d).receives(3, raftdef.MsgRequestVote, 2)
		b.after(ms)
	}},
	{"transfer", "transfer-not-aborted", timers.Exact, 375 * ms, 376 * ms, func(b *bench, d time.Duration) {
		transferFor(b, d)
		b.Refused()
	}},
	{"transfer", "transfer-aborted-early", timers.Exact, 150 * ms, 149 * ms, func(b *bench, d time.Duration) {
		transferFor(b, d)
		b.status[1].LastIndex++
	}},
	{"wire", "election-early", timers.Wire, 65 * ms, 64 * ms, func(b *bench, d time.Duration) {
		for range 5 {
			b.after(50 * ms).accepts()
		}
		b.after(d).Wrote(&wire.Message{Kind: wire.Vote, From: 1, To: 3, Term: 2})
	}},
	{"race with an append", "election-early", timers.Wire, 40 * ms, 41 * ms, func(b *bench, d time.Duration) {
		b.accepts()
		b.after(200 * ms).accepts()
		b.after(d).Wrote(&wire.Message{Kind: wire.Vote, From: 1, To: 3, Term: 2})
	}},
	{"wire", "too-few-elections", timers.Wire, 2400 * ms, 2500 * ms, func(b *bench, d time.Duration) {
		b.leaderCampaigned()
		b.accepts()
		b.after(50 * ms).accepts()
		q := &wire.Message{Kind: wire.Append, From: 2, To: 1, Term: 1, Arrival: 9}
		b.after(d).Read(q)
		b.Wrote(&wire.Message{Kind: wire.AppendReply, From: 1, To: 2, Term: 3, Has: wire.HasOK, Request: q})
	}},
	{"wire", "election-late", timers.Wire, 600 * ms, 620 * ms, func(b *bench, d time.Duration) {
		b.leaderCampaigned()
		b.accepts()
		b.after(50 * ms).accepts()
		b.after(d).accepts()
	}},
}

func TestEachLimit(t *testing.T) {
	for _, c := range slices.Concat(limits, programLimits, coreLimits) {
		t.Run(c.code+"/"+c.name, func(t *testing.T) {
			for _, records := range []bool{false, true} { // recording disables the fast paths
				run := func(d time.Duration) []string {
					b := newBench(t, c.evidence)
					if records {
						b.monitor.Record(func(timers.Span) {})
					}
					c.script(b, d)
					b.after(0).monitor.End()
					return b.codes
				}
				require.Empty(t, run(c.right))
				require.Equal(t, []string{c.code}, run(c.wrong))
			}
		})
	}
}

func TestExpiredTimersAreCounted(t *testing.T) {
	b := newBench(t, timers.Exact)
	b.monitor.Count()
	b.configure(false, true)
	b.wins()
	b.leads(100*ms, 20*ms, 2) // these appends precede the timer
	b.leads(200*ms, 50*ms, 2)
	b.Pace(fault.Pace{Change: fault.TransferAccepted, Peer: 2})
	b.leads(300*ms, 50*ms)
	b.becomes(raftdef.Follower, 2, 1, raftdef.None)
	require.Equal(t, timers.Expiries{Election: 1, Heartbeat: 9, Quorum: 1, Transfer: 1}, b.monitor.Expired())
}

func TestSilenceOnTheWireNeedsAReachablePeer(t *testing.T) {
	b := newBench(t, timers.Wire)
	b.accepts()
	b.after(50 * ms).accepts()
	b.after(time.Minute).monitor.Sweep()
	require.Empty(t, b.codes)
}

// A founder elects itself without a message, and an isolated node's pre-votes may never leave it.
func TestUnchangedTermProvesNothingBeforeAnElection(t *testing.T) {
	b := newBench(t, timers.Wire)
	b.accepts()
	b.after(50 * ms).accepts()
	b.after(time.Minute).accepts()
	require.Empty(t, b.codes)
}

func TestDelayedHeartbeatDoesNotProveLeadership(t *testing.T) {
	for _, cut := range []bool{false, true} {
		b := newBench(t, timers.Wire)
		b.after(ms).Wrote(&wire.Message{Kind: wire.Append, From: 1, To: 3, Term: 1})
		b.after(200 * ms) // so late that the leader may have lost its quorum
		b.Read(&wire.Message{Kind: wire.AppendReply, From: 3, To: 1, Term: 1, OK: true})
		if cut {
			b.PathChanged(2, transport.Waiting, false)
		}
		b.after(time.Second).Wrote(&wire.Message{Kind: wire.Append, From: 1, To: 2, Term: 1})
		require.Equal(t, !cut, len(b.codes) > 0)
	}
}

func TestSpanHasRestartDeadlineAndExpiry(t *testing.T) {
	b := newBench(t, timers.Exact)
	var last timers.Span
	b.monitor.Record(func(s timers.Span) { last = s })
	campaignAfter(heartbeats)(b, 212*ms)
	require.Equal(t, "the election timer of n1 was due 150ms..300ms after an append from n2 (at 450ms), "+
		"and fired after 212ms", last.String())
}

func TestQuorumSpanNamesTheTransferTarget(t *testing.T) {
	b := newBench(t, timers.State)
	starts := map[timers.Timer]string{}
	b.monitor.Record(func(s timers.Span) { starts[s.Timer] = s.Start.String() })
	b.wins()
	b.after(ms).Pace(fault.Pace{Change: fault.TransferAccepted, Peer: 3})
	b.after(200 * ms).campaigns()
	require.Equal(t, "the start of a transfer to n3", starts[timers.Quorum])
}
