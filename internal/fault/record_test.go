package fault

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/raft/raftdef"
)

// clocked returns a record whose time is read from a variable.
func clocked(now *time.Duration) *Record {
	return &Record{Now: func() Moment { return Moment{At: *now} }}
}

func TestNodeReturnsWithItsLastFault(t *testing.T) {
	r := clocked(new(time.Duration))
	first, second := r.Open(&Fault{Bounded: true}), r.Open(&Fault{Bounded: true})
	r.Keep(first, 1, Down, true)
	r.Keep(second, 1, Down, false)
	require.Zero(t, second.Effects, "the node was down anyway")
	require.False(t, r.Release(first, 1))
	require.False(t, first.Open())
	require.Equal(t, 1, second.Effects, "it has delayed the restart")
	require.True(t, r.Release(second, 1))
	require.False(t, r.Keeps(1, Down))
}

func TestNodeThatStoppedByItselfStaysDown(t *testing.T) {
	r := clocked(new(time.Duration))
	f := r.Open(&Fault{Bounded: true})
	r.Keep(f, 1, Down, false)
	require.False(t, r.Release(f, 1))
}

func TestRestartClosesOnlyTheFaultsOfItsNode(t *testing.T) {
	r := clocked(new(time.Duration))
	one, both := r.Open(&Fault{}), r.Open(&Fault{})
	r.Keep(one, 1, Down, true)
	r.Keep(both, 1, Down, false)
	r.Keep(both, 2, Down, true)
	r.Restarted(1)
	require.False(t, one.Open())
	require.True(t, both.Open())
	require.True(t, r.Keeps(2, Down))
}

func TestChangedSince(t *testing.T) {
	now := time.Second
	r := clocked(&now)
	crash := r.Open(&Fault{})
	r.Keep(crash, 1, Down, true)
	r.Add(&Fault{Start: Moment{At: time.Hour}}) // it has no effect
	require.True(t, r.ChangedSince(0))
	require.False(t, r.ChangedSince(now))
	now = 2 * time.Second
	r.Restarted(1)
	require.True(t, r.ChangedSince(time.Second))
	r.Open(&Fault{Kind: SyncStall, Nodes: []raftdef.NodeID{2}, Effects: 1})
	require.True(t, r.ChangedSince(time.Hour), "the node cannot advance")
}

func TestSharesCompose(t *testing.T) {
	votes, window := Selection{Names: "RequestVote"}, func() *Fault { return &Fault{Bounded: true} }
	for name, c := range map[string]struct {
		shares       []Share
		votes, other uint32
	}{
		"higher window":                  {[]Share{{window(), Selection{}, 50}, {window(), Selection{}, 10}}, 50, 50},
		"selective window":               {[]Share{{window(), Selection{}, 10}, {window(), votes, 50}}, 50, 10},
		"window over the scenario's":     {[]Share{{nil, Selection{}, 50}, {window(), Selection{}, 10}}, 10, 10},
		"new setting":                    {[]Share{{window(), Selection{}, 50}, {&Fault{}, Selection{}, 10}}, 10, 10},
		"new setting beside a selection": {[]Share{{window(), votes, 50}, {&Fault{}, Selection{}, 10}}, 50, 10},
		"reset":                          {[]Share{{window(), votes, 50}, {window(), Selection{}, 0}}, 0, 0},
	} {
		var l Layers
		for _, s := range c.shares {
			l.Set(Loss, s)
		}
		require.Equal(t, c.votes, l.PPM(Loss, func(Selection) bool { return true }), name)
		require.Equal(t, c.other, l.PPM(Loss, func(s Selection) bool { return s != votes }), name)
	}
}
