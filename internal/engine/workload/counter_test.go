package workload

import (
	"cmp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/checker"
	"raftsim/raft/kv"
	"raftsim/sim"
)

// counterOp is an increment, or a read with its result.
type counterOp struct {
	call, end    time.Duration
	read, lost   bool
	value, least uint64
}

// satisfiesBounds passes the operations to a counter in the order of time, as clients do.
func satisfiesBounds(ops []counterOp) bool {
	type event struct {
		at time.Duration
		op *counterOp
		// ends is 1 for the end of the operation, which follows the calls at that instant.
		ends int
	}
	var events []event
	for i := range ops {
		events = append(events, event{ops[i].call, &ops[i], 0}, event{ops[i].end, &ops[i], 1})
	}
	slices.SortStableFunc(events, func(a, b event) int { return cmp.Or(cmp.Compare(a.at, b.at), a.ends-b.ends) })
	c := newCounter()
	for _, e := range events {
		switch o := e.op; {
		case e.ends == 0 && o.read:
			o.least = c.least(e.at)
		case e.ends == 0:
			c.started++
		case o.lost:
		case !o.read:
			c.incremented(o.call, e.at)
		case o.value < o.least || o.value > c.started:
			return false
		default:
			c.read(o.value, e.at)
		}
	}
	return true
}

// An increment is an append of one character, so the general search can verify the bounds.
func TestCounterBoundsAgreeWithSearch(t *testing.T) {
	random, verdicts := sim.NewStream(1, "counter"), map[bool]int{}
	for range 5000 {
		var history checker.History
		ops := make([]counterOp, 2+random.Below(7))
		for i := range ops {
			o := &ops[i]
			o.call = time.Duration(1 + random.Below(20))
			o.end = o.call + time.Duration(random.Below(8))
			o.read, o.lost, o.value = random.Below(3) == 0, random.Below(4) == 0, random.Below(2+uint64(o.end)/6)
			q := kv.Request{Op: kv.Append, Key: "k", Value: "+"}
			if o.read {
				q.Op = kv.Get
			}
			if handle := history.Call(uint64(i), &q, o.call); !o.lost {
				history.Return(handle, kv.Result{Value: strings.Repeat("+", int(o.value))}, o.end)
			}
		}
		want := checker.Linearizable(&history, 0).Verdict == checker.VerdictLinearizable
		require.Equal(t, want, satisfiesBounds(ops), "%+v", ops)
		verdicts[want]++
	}
	require.Greater(t, min(verdicts[true], verdicts[false]), 1000)
}

func TestCounterIgnoresResultsOfTheSameInstant(t *testing.T) {
	c := newCounter()
	c.incremented(1, 5)
	c.read(3, 5)
	require.Zero(t, c.least(5))
	require.EqualValues(t, 3, c.least(6))
}
