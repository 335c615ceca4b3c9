package checker

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"

	"raftsim/raft/kv"
)

func historyFromOperations(ops []Operation) *History {
	h := &History{}
	for _, o := range ops {
		h.records.add(record{Operation: o})
	}
	return h
}

func TestClientMustSeeItsOwnWrite(t *testing.T) {
	for name, c := range map[string]struct {
		edit func(ops []Operation)
		want Verdict
	}{
		"one client":             {func([]Operation) {}, VerdictNotLinearizable},
		"lines reversed":         {slices.Reverse[[]Operation], VerdictNotLinearizable},
		"another reader":         {func(ops []Operation) { ops[2].Client = 2 }, VerdictLinearizable},
		"unknown outcome":        {func(ops []Operation) { ops[1].Unknown = true }, VerdictLinearizable},
		"overlap on another key": {func(ops []Operation) { ops[3].Call = 350 }, VerdictLinearizable},
		"one instant": {func(ops []Operation) {
			ops[1].Call, ops[2].Return = 300, 300
		}, VerdictNotLinearizable},
		"one instant, lines out of order": {func(ops []Operation) {
			ops[1].Call, ops[2].Return = 300, 300
			ops[0], ops[3] = ops[3], ops[0]
		}, VerdictLinearizable},
	} {
		ops := []Operation{
			{Client: 1, Op: kv.Put, Value: "old", Call: 100, Return: 200},
			{Client: 1, Op: kv.Put, Value: "new", Call: 200, Return: 300},
			{Client: 1, Op: kv.Get, Result: kv.Result{Value: "old"}, Call: 300, Return: 400},
			{Client: 1, Op: kv.Get, Key: "other", Call: 400, Return: 500},
		}
		c.edit(ops)
		h := historyFromOperations(ops)
		for _, witness := range [][]uint64{nil, {1, 2}, {1, 3, 2}, {2, 1, 3}} {
			out := LinearizableWith(h, witness, 0)
			require.Equal(t, c.want, out.Verdict, name)
			if c.want == VerdictNotLinearizable {
				require.Equal(t, []string{`"new"`}, out.Culprit().Possible, name)
				require.NoError(t, out.WritePicture(&strings.Builder{}))
			}
		}
		h.IgnoreClientOrder()
		require.Equal(t, VerdictLinearizable, Linearizable(h, 0).Verdict, name)
	}
}

// tiedHistory generates back-to-back operations under a coarse clock, and executes them in an order that agrees with
// their times. Unless ordered is set, that order ignores the clients. It returns the order as a witness.
func tiedHistory(r *rand.Rand, clients, count, values int, kinds []kv.Op, ordered bool) ([]Operation, []uint64) {
	ops, points, order := make([]Operation, count), make([]time.Duration, count), r.Perm(count)
	free, longest := make([]time.Duration, clients), 2+r.IntN(3)
	for i := range ops {
		c, length := i%clients, r.IntN(longest)
		ops[i] = Operation{Client: uint64(c), Op: kinds[r.IntN(len(kinds))], Call: free[c]}
		points[i] = free[c] + time.Duration(r.IntN(length+1))
		free[c] += time.Duration(length)
		ops[i].Return = free[c]
	}
	if ordered {
		slices.Sort(order)
	}
	slices.SortStableFunc(order, func(i, j int) int { return int(points[i] - points[j]) })
	witness, value := make([]uint64, count), ""
	for place, i := range order {
		o := &ops[i]
		if o.Op != kv.Get && o.Op != kv.Delete {
			o.Value = fmt.Sprint(r.IntN(values), ",")
		}
		if o.Op == kv.CAS {
			o.Expect = []string{value, fmt.Sprint(r.IntN(values), ",")}[r.IntN(2)]
			o.Untold = o.Expect != value && r.IntN(2) == 0
		}
		if o.Op == kv.Get || o.Op == kv.CAS && !o.Untold {
			o.Result = kv.Result{Value: value, Swapped: o.Op == kv.CAS && o.Expect == value}
		}
		value, _ = o.apply(value)
		if o.Op != kv.Get || r.IntN(2) == 0 {
			witness[i] = uint64(place + 1)
		}
		if r.IntN(12) == 0 {
			*o = o.unanswered()
		}
	}
	return ops, witness
}

// porcupineWithClientOrder resolves ties in porcupine's model, which counts each client's completed operations.
func porcupineWithClientOrder(ops []Operation) bool {
	type state struct {
		value     string
		completed [4]int
	}
	var history []porcupine.Operation
	var completed [4]int
	for i := range ops {
		o := &ops[i]
		history = append(history,
			porcupine.Operation{Input: o, Output: completed[o.Client], Call: int64(o.Call), Return: int64(o.deadline())})
		if !o.Unknown {
			completed[o.Client]++
		}
	}
	return porcupine.CheckOperations(porcupine.Model{
		Init: func() any { return state{} },
		Step: func(before, input, earlier any) (ok bool, after any) {
			s, o := before.(state), input.(*Operation)
			s.value, ok = o.apply(s.value)
			ok = ok && s.completed[o.Client] >= earlier.(int)
			if !o.Unknown {
				s.completed[o.Client]++
			}
			return ok, s
		},
	}, history)
}

func TestClientOrderAgreesWithPorcupine(t *testing.T) {
	const histories = 3000
	kinds, violations := []kv.Op{kv.Get, kv.Put, kv.CAS, kv.Get, kv.Append, kv.Delete}, 0
	for seed := range uint64(histories) {
		r := rand.New(rand.NewPCG(seed, 1))
		ops, witness := tiedHistory(r, 1+r.IntN(4), 3+r.IntN(14), 2<<r.IntN(6), kinds[:2+r.IntN(5)], false)
		h, want := historyFromOperations(ops), VerdictLinearizable
		if !porcupineWithClientOrder(ops) {
			want = VerdictNotLinearizable
			violations++
		}
		require.Equal(t, want, Linearizable(h, 0).Verdict, "seed %d: %+v", seed, ops)
		require.Equal(t, want, LinearizableWith(h, witness, 0).Verdict, "seed %d with a witness", seed)
		w, long := work{history: h}, Outcome{Verdict: VerdictLinearizable}
		order := func(i int, _ *record) uint64 { return witness[i] }
		w.checkLong(h, DefaultBudget, order, longLimits{window: 2, batch: 4}, long.merge)
		require.Equal(t, want, long.Verdict, "seed %d in windows", seed)
		items, start := w.values.effects(splitKeys(h)[0].items(h, order, nil), "")
		items, ok := w.windows.narrow(items, start, len(w.values.names))
		require.True(t, ok)
		w.explorer.ties = w.findTies(items)
		found, _ := w.search(segment{items, start}, DefaultBudget)
		require.Equal(t, want == VerdictLinearizable, found == possible, "seed %d after narrowing", seed)
	}
	require.Greater(t, violations, histories/10)
}

func TestLongHistoriesWithTiesAreDecided(t *testing.T) {
	for _, clients := range []int{1, 5, 20, 50, 200} {
		r := rand.New(rand.NewPCG(uint64(clients), 2))
		ops, witness := tiedHistory(r, clients, 5000, 1<<30, []kv.Op{kv.Get, kv.Put}, true)
		h := historyFromOperations(ops)
		require.Equal(t, TierWitness, LinearizableWith(h, witness, 0).Tier, clients)
		require.Equal(t, VerdictLinearizable, Linearizable(h, 0).Verdict, clients)
	}
}
