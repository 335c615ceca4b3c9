package timers_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/timers"
	"raftsim/internal/fault"
	"raftsim/internal/wire"
	"raftsim/internal/wire/transport"
	"raftsim/raft/raftdef"
)

func (b *bench) writes(kind wire.Kind, to raftdef.NodeID, term int64) {
	b.Wrote(&wire.Message{Kind: kind, From: 1, To: to, Term: term})
}

// exchanges writes a request, and reads its reply at once.
func (b *bench) exchanges(kind wire.Kind, to raftdef.NodeID, term int64) {
	b.writes(kind, to, term)
	b.Read(&wire.Message{Kind: kind + 1, From: to, To: 1, Term: term, OK: true})
}

// serves exchanges heartbeats of term 2 with some peers for a time.
func (b *bench) serves(length time.Duration, peers ...raftdef.NodeID) {
	for ; length > 0; length -= 50 * ms {
		b.after(min(length, 50*ms))
		for _, id := range peers {
			b.exchanges(wire.Append, id, 2)
		}
	}
}

// silentAfter lets n1 follow n2 beside n3, and then stay silent after some events.
func silentAfter(events func(*bench)) func(*bench, time.Duration) {
	return func(b *bench, d time.Duration) {
		b.monitor.Node(3).Wrote(&wire.Message{Kind: wire.AppendReply, From: 3, To: 2, Term: 1})
		b.after(50 * ms).accepts()
		events(b)
		b.after(d)
	}
}

func winsElection(b *bench) {
	b.after(200*ms).writes(wire.Vote, 2, 2)
	b.exchanges(wire.Vote, 3, 2)
}

func reconnects(s transport.State) func(*bench) {
	return func(b *bench) {
		b.PathChanged(3, s, true)
		b.after(time.Second).PathChanged(3, transport.Clear, false)
	}
}

func (b *bench) partitions(side ...raftdef.NodeID) *fault.Fault {
	return b.world.Faults().Open(&fault.Fault{Kind: "partition", Groups: [][]raftdef.NodeID{side}})
}

// losesThird lets a leader's connection to n3 fail.
func (b *bench) losesThird(s transport.State) {
	b.serves(time.Second, 2, 3)
	b.after(ms).PathChanged(3, s, true)
}

// With undeclared bounds, a program's election timeout is 65 to 610 ms, and its longest silence 160 ms.
var programLimits = []limit{
	{"wall clock set back", "election-late", timers.Wire, 609 * ms, 610 * ms,
		silentAfter(paced(fault.Pace{Change: fault.WallClockStepped, By: -time.Minute}))},
	{"narrow measured range", "election-early", timers.Wire, 140 * ms, 139 * ms, func(b *bench, d time.Duration) {
		b.Configure(timers.Settings{Timeouts: raftdef.Timeouts{ElectionMin: 480 * ms, ElectionMax: 600 * ms}})
		for range 10 {
			b.after(50 * ms).accepts()
		}
		b.after(d).writes(wire.Vote, 2, 2)
	}},
	{"partitioned", "election-late", timers.Wire, 610 * ms, 611 * ms, silentAfter(func(b *bench) { b.partitions(1) })},
	{"waits for another peer", "election-late", timers.Wire, 610 * ms, 611 * ms, silentAfter(func(b *bench) {
		b.PathChanged(2, transport.Waiting, false)
	})},
	{"connects", "election-late", timers.Wire, 2610 * ms, 2611 * ms, silentAfter(reconnects(transport.Waiting))},
	{"backs off", "election-late", timers.Wire, 2610 * ms, 2611 * ms, silentAfter(reconnects(transport.Disconnected))},
	{"backlog of syncs", "election-late", timers.Wire, 610 * ms, 611 * ms, silentAfter(func(b *bench) {
		b.after(20 * ms).Pace(fault.Pace{Change: fault.Busy, By: 20 * ms})
		b.after(time.Second).Pace(fault.Pace{Change: fault.Idle})
	})},
	{"stalled thread", "election-late", timers.Wire, 1620 * ms, 1621 * ms, silentAfter(func(b *bench) {
		b.world.Faults().AddStall(&fault.Fault{Kind: fault.ThreadStall, Nodes: []raftdef.NodeID{1}}, time.Second)
	})},
	{"candidate", "election-late", timers.Wire, 1010 * ms, 1011 * ms, silentAfter(func(b *bench) {
		b.after(200*ms).writes(wire.Vote, 2, 2)
		b.writes(wire.Vote, 3, 2)
		b.Read(&wire.Message{Kind: wire.VoteReply, From: 3, To: 1, Term: 2})
	})},
	{"silent winner", "heartbeat-late", timers.Wire, 1010 * ms, 1011 * ms, silentAfter(winsElection)},
	{"wire", "first-heartbeat-late", timers.Wire, 35 * ms, 36 * ms, func(b *bench, d time.Duration) {
		b.after(200*ms).exchanges(wire.Vote, 2, 2)
		b.serves(d, 2, 3)
		b.exchanges(wire.Vote, 3, 2)
		b.after(50*ms).exchanges(wire.PreVote, 3, 2) // it has waited for its connection
		b.serves(ms, 2, 3)
	}},
	{"blocked by one peer", "heartbeat-late", timers.Wire, 160 * ms, 161 * ms, func(b *bench, d time.Duration) {
		b.serves(time.Second, 2, 3)
		b.writes(wire.Append, 3, 2)
		b.after(d).Read(&wire.Message{Kind: wire.Vote, From: 2, To: 1, Term: 3})
	}},
	{"may have lost its quorum", "heartbeat-late", timers.Wire, 100 * ms, ms, func(b *bench, d time.Duration) {
		b.serves(time.Second, 2, 3)
		b.Pace(fault.Pace{Change: fault.Waits})
		b.after(d).Pace(fault.Pace{Change: fault.Runs})
		b.after(time.Second)
	}},
	{"partition elsewhere", "reconnect-late", timers.Wire, 310 * ms, 311 * ms, func(b *bench, d time.Duration) {
		b.partitions(4)
		b.losesThird(transport.Disconnected)
		b.serves(d, 2)
	}},
	{"partition between", "reconnect-late", timers.Wire, 0, ms, func(b *bench, d time.Duration) {
		f := b.partitions(3)
		b.losesThird(transport.Disconnected)
		b.serves(time.Second, 2)
		b.world.Faults().Close(f)
		b.serves(d, 2)
	}},
	{"late vote during an append", "reconnect-late", timers.Wire, 310 * ms, 311 * ms, func(b *bench, d time.Duration) {
		b.after(200*ms).writes(wire.Vote, 3, 2)
		b.exchanges(wire.Vote, 2, 2)
		b.writes(wire.Append, 3, 2)
		b.after(ms).Read(&wire.Message{Kind: wire.VoteReply, From: 3, To: 1, Term: 2})
		b.serves(time.Second, 2)
		b.Read(&wire.Message{Kind: wire.AppendReply, From: 3, To: 1, Term: 2, OK: true})
		b.serves(d, 2)
	}},
	{"library backs off", "reconnect-late", timers.Wire, 310 * ms, 311 * ms, func(b *bench, d time.Duration) {
		b.losesThird(transport.Waiting)
		b.serves(time.Minute, 2)
		b.PathChanged(3, transport.Clear, false)
		b.serves(d, 2)
	}},
	{"wire", "step-down-early", timers.Wire, 40 * ms, 20 * ms, func(b *bench, d time.Duration) {
		b.serves(time.Second, 2, 3)
		b.after(d).writes(wire.Vote, 2, 3)
	}},
	{"deposed", "timer-not-restarted", timers.Wire, 65 * ms, 64 * ms, func(b *bench, d time.Duration) {
		b.serves(time.Second, 2, 3)
		b.monitor.Node(2).Boot(timers.Settings{Timeouts: raftdef.Timeouts{ElectionMin: 150 * ms}})
		b.monitor.Node(2).Wrote(&wire.Message{Kind: wire.Append, From: 2, To: 3, Term: 3})
		b.Read(&wire.Message{Kind: wire.AppendReply, From: 3, To: 1, Term: 3, Has: wire.HasOK})
		b.after(d).writes(wire.Vote, 2, 4)
	}},
}

func TestLongSyncsAreAnExemption(t *testing.T) {
	for length, exempt := range map[time.Duration]bool{160 * ms: false, 161 * ms: true} {
		for _, ends := range []bool{false, true} {
			b := newBench(t, timers.Wire)
			b.after(50 * ms).accepts()
			b.Pace(fault.Pace{Change: fault.Busy})
			b.after(length)
			if ends {
				b.Pace(fault.Pace{Change: fault.Idle})
			}
			b.monitor.End()
			require.Equal(t, exempt, b.monitor.Suspended(), "%v, ends: %t", length, ends)
		}
	}
}

func TestSilentWinnerMatchesItsEarlierCode(t *testing.T) {
	b := newBench(t, timers.Wire)
	silentAfter(winsElection)(b, 2*time.Second)
	b.Check()
	require.Equal(t, []string{"heartbeat-late"}, b.codes)
	require.Equal(t, []string{"promises/election-late"}, b.former)
}

func TestQueuedPreVoteIsNoEarlyElection(t *testing.T) {
	// n1 loses its leader for a time, follows it again, and then writes a pre-vote just after a heartbeat.
	codes := func(meanwhile func(*bench)) []string {
		b := newBench(t, timers.Wire)
		follow := func() {
			for range 10 {
				b.after(50 * ms).accepts()
			}
		}
		follow()
		meanwhile(b.after(200 * ms))
		follow()
		b.after(ms).writes(wire.PreVote, 3, 1)
		return b.codes
	}
	fails := func(b *bench) { b.PathChanged(3, transport.Clear, true) }
	require.Empty(t, codes(fails))
	require.Equal(t, []string{"election-early"}, codes(func(*bench) {}), "the connection has lasted")
	require.Equal(t, []string{"election-early"}, codes(func(b *bench) {
		fails(b)
		b.after(ms).exchanges(wire.PreVote, 3, 1)
	}), "the queued request has appeared")
}

func TestEarlyElectionsNameTheirNumberOfTimeouts(t *testing.T) {
	b := newBench(t, timers.Wire)
	for range 5 {
		b.after(50 * ms).accepts()
	}
	b.after(100*ms).writes(wire.Vote, 3, 2)
	b.after(10*ms).writes(wire.Vote, 3, 3)
	require.Contains(t, b.detail, "n1 campaigns 2 times, which takes 2 timeouts, within 110ms after an append from n2")
}
