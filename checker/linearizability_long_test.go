package checker

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/raft/kv"
)

func TestPackingIsLossless(t *testing.T) {
	h, witness := randomHistory(1, plan{clients: 6, ops: 2000, keys: 3, values: 3, unknown: 5, appends: true, pause: 3})
	h.records.at(3).Value = strings.Repeat("long", maxInlined)
	h.records.at(4).Untold = true
	var want []record
	for i, order := range witness {
		h.SetOrder(i, order)
		want = append(want, *h.records.at(i))
	}
	ops := h.Operations()
	h.records.packAllBut(1)
	require.Nil(t, h.records.pieces[0])
	require.Equal(t, ops, h.Operations())
	for i := range want {
		require.Equal(t, want[i], *h.records.at(i))
	}
}

func TestStagedCheckAgreesWithFullCheck(t *testing.T) {
	violations := 0
	for seed := range uint64(600) {
		p := plan{clients: 4, ops: 120, keys: 2, values: 4, unknown: 3, lies: int(seed % 2), appends: seed%5 == 0, pause: 3}
		h, witness := randomHistory(seed, p)
		if seed%3 == 0 {
			witness = withoutGets(h, witness)
		}
		if seed%7 == 0 {
			witness[len(witness)/2] = 1 // a wrong witness sends a legal history through an excerpt
		}
		want := LinearizableWith(h, witness, 0)
		var w work
		got := Outcome{Verdict: VerdictLinearizable, Tier: TierWitness}
		limits := longLimits{window: 1 + int(seed%11), batch: 10 * int(seed%17)}
		w.checkLong(h, DefaultBudget, func(i int, _ *record) uint64 { return witness[i] }, limits, got.merge)
		require.Equal(t, want.Verdict, got.Verdict, "seed %d", seed)
		require.Equal(t, want.Key, got.Key, "seed %d", seed)
		if want.Verdict == VerdictNotLinearizable {
			violations++
		}
	}
	require.Greater(t, violations, 50)
}

func TestLongHistoryStaysPacked(t *testing.T) {
	var h History
	const rounds = 150_000
	late := h.Call(9, &kv.Request{Op: kv.Get, Key: "x"}, 0)
	for i := range rounds {
		at, value := time.Duration(i)*time.Second, strconv.Itoa(i)
		write := h.Call(1, &kv.Request{Op: kv.Put, Key: "x", Value: value}, at)
		h.SetOrder(write, uint64(i+1))
		h.Return(write, kv.Result{}, at+time.Second)
		h.Return(h.Call(2, &kv.Request{Op: kv.Get, Key: "x"}, at+1), kv.Result{Value: value}, at+2)
	}
	h.Return(late, kv.Result{Value: "0"}, time.Second)
	var w work
	require.Empty(t, w.streamWitness(&h, func(_ int, r *record) uint64 { return r.order }, 1001))
	require.Equal(t, VerdictLinearizable, Linearizable(&h, 0).Verdict)

	h.records.at(2*3600 + 2).Result.Value = "7"
	require.Equal(t, `key "x": client 2 read "7" (at 1h0m0.000000002s), expected "3599" or "3600"`,
		Linearizable(&h, 0).String())
	p := h.records.packed[100]
	require.Nil(t, h.records.pieces[100])
	require.Less(t, len(p.numbers)+len(p.inlined), 25*piece)
}
