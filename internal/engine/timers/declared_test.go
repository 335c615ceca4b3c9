package timers_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/timers"
	"raftsim/raft/raftdef"
)

var configured = raftdef.Timeouts{ElectionMin: 150 * ms, ElectionMax: 300 * ms, Heartbeat: 50 * ms}

func TestDeclaredRanges(t *testing.T) {
	widen := func(b *bench, declared *raftdef.Timeouts) {
		b.after(200 * ms).campaigns()
		declared.ElectionMin, declared.ElectionMax = 400*ms, 600*ms
	}
	narrow := func(b *bench, declared *raftdef.Timeouts) {
		widen(b, declared)
		b.after(500 * ms).campaigns()
		*declared = configured
	}
	leadWith := func(interval, length time.Duration) func(*bench, *raftdef.Timeouts) {
		return func(b *bench, declared *raftdef.Timeouts) {
			b.wins()
			declared.Heartbeat = interval
			b.leads(length, interval, 2)
			*declared = configured
			b.leads(time.Second, 50*ms, 2)
			b.beats()
		}
	}
	for _, c := range []struct {
		name, code   string
		right, wrong time.Duration
		prepare      func(*bench, *raftdef.Timeouts)
	}{
		{"later maximum", "election-late", 600 * ms, 601 * ms, widen},
		{"later minimum", "election-early", 400 * ms, 399 * ms, widen},
		{"end of a backoff", "election-late", 300 * ms, 301 * ms, narrow},
		{"running timer", "election-early", 100 * ms, 99 * ms, func(b *bench, declared *raftdef.Timeouts) {
			b.after(50 * ms)
			declared.ElectionMin = 250 * ms
		}},
		{"rest", "election-late", 300 * ms, 301 * ms, func(b *bench, declared *raftdef.Timeouts) {
			declared.ElectionMax = raftdef.Never
			b.after(time.Minute).after(time.Minute)
			*declared = configured
		}},
		{"slow heartbeats", "heartbeat-late", 75 * ms, 76 * ms, leadWith(200*ms, time.Second)},
		{"resting heartbeats", "heartbeat-late", 75 * ms, 76 * ms, leadWith(raftdef.Never, time.Minute)},
	} {
		t.Run(c.name, func(t *testing.T) {
			codes := func(wait time.Duration) []string {
				b, declared := newBench(t, timers.Exact), configured
				b.Configure(timers.Settings{
					Timeouts: configured, CheckQuorum: true, StepDown: 500 * ms,
					Declared: func() raftdef.Timeouts { return declared },
				})
				c.prepare(b, &declared)
				if b.status[1].Role == raftdef.Leader {
					b.after(wait).beats()
				} else {
					b.after(wait).campaigns()
				}
				return b.codes
			}
			require.Empty(t, codes(c.right))
			require.Equal(t, []string{c.code}, codes(c.wrong))
		})
	}
}

type visibleTimer struct{ deadline time.Duration }

func (v *visibleTimer) Deadlines() (election, heartbeat time.Duration) {
	return v.deadline, raftdef.Never
}

func TestMessageIsBlamedOnlyIfTheDeadlineMoves(t *testing.T) {
	for moved, code := range map[time.Duration]string{0: "election-late", ms: "timer-restarted-by-refused-vote"} {
		b, timer := newBench(t, timers.Exact), &visibleTimer{}
		b.Configure(timers.Settings{Timeouts: configured, Core: timer})
		b.after(200 * ms).campaigns()
		b.after(140*ms).receives(3, raftdef.MsgRequestVote, 1)
		timer.deadline += moved
		b.after(200 * ms).campaigns()
		require.Equal(t, []string{code}, b.codes)
	}
}

func TestNewMessageMayRestartTheTimer(t *testing.T) {
	b := newBench(t, timers.Exact)
	postponedBy(raftdef.MsgInstallReply+1)(b, 300*ms)
	require.Empty(t, b.codes)
	postponedBy(raftdef.MsgInstallReply+1)(b, 301*ms)
	require.Equal(t, []string{"election-late"}, b.codes)
}

func TestRelayedSnapshotNeedNotRestartTheTimer(t *testing.T) {
	codes := func(relays bool, from raftdef.NodeID) []string {
		b := newBench(t, timers.Exact)
		b.Configure(timers.Settings{Timeouts: configured, Relays: relays})
		b.after(100*ms).receives(from, raftdef.MsgInstallSnapshot, 1)
		b.Sent(from, &raftdef.Message{Kind: raftdef.MsgInstallReply, Term: 1})
		b.after(100 * ms).campaigns()
		return b.codes
	}
	require.Empty(t, codes(true, 3))
	require.Equal(t, []string{"election-early"}, codes(true, 2), "n2 leads")
	require.Equal(t, []string{"election-early"}, codes(false, 3), "only leaders send snapshots")
}
