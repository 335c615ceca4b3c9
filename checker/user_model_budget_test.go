package checker_test

import (
	"context"
	"math"
	"runtime"
	"testing"
	"time"
	"weak"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"

	"raftsim/checker"
)

func TestModelWithoutHashDecidesSevenConcurrentPushes(t *testing.T) {
	require.Equal(t, checker.VerdictLinearizable, checker.LinearizableModel(fifo, reversedPushes(7), 0).Verdict)
	const small = 30_000
	require.Contains(t, checker.LinearizableModel(fifo, reversedPushes(7), small).String(), "add Hash")
	plain := fifo
	plain.Equal = nil // the default comes with a hash
	for _, budget := range []int{small, math.MaxInt} {
		require.Equal(t, checker.VerdictLinearizable, checker.LinearizableModel(plain, reversedPushes(7), budget).Verdict)
	}
}

// Porcupine decides this history without backtracking, and the order of returns is the worst.
func TestModelSearchAlsoFollowsTheCalls(t *testing.T) {
	var history []checker.ModelOperation
	for i := 1; i <= 20; i++ {
		at := time.Duration(i)
		history = append(history, fifoOp(i, 0, at, 100-at), fifoOp(0, i, 100+at, 100+at))
	}
	require.Equal(t, checker.VerdictLinearizable, checker.LinearizableModel(fifo, history, 100).Verdict)
}

func sequentialOperations(n int) (history []checker.ModelOperation) {
	for i := range time.Duration(n) {
		history = append(history, checker.ModelOperation{Input: int(i), Call: i, Return: i})
	}
	return history
}

func TestBudgetBoundsANondeterministicModel(t *testing.T) {
	const budget, operations = 1000, 40
	for _, hash := range []func(any) uint64{nil, func(state any) uint64 { return uint64(state.(int)) }} {
		calls := 0
		count := func() {
			calls++
			if calls > 2*32*(budget+operations) {
				t.Fatal("the model was called beyond the budget")
			}
		}
		doubling := porcupine.NondeterministicModel{
			Init:  func() []any { return []any{1} },
			Step:  func(state, _, _ any) []any { count(); return []any{2 * state.(int), 2*state.(int) + 1} },
			Equal: func(a, b any) bool { count(); return a == b },
			Hash:  hash,
		}
		out := checker.LinearizableModel(doubling.ToModel(), sequentialOperations(operations), budget)
		require.Equal(t, checker.VerdictInconclusive, out.Verdict)
		require.NoError(t, out.Err)
	}
}

func TestCanceledStepDecidesNothing(t *testing.T) {
	for _, accepts := range []bool{false, true} {
		endless := porcupine.Model{
			Init: fifo.Init,
			StepContext: func(ctx context.Context, _, _, _ any) (bool, any) {
				for polls := 0; ctx.Err() == nil; polls++ {
					require.Less(t, polls, 1000)
				}
				<-ctx.Done()
				return accepts, nil
			},
		}
		out := checker.LinearizableModel(endless, sequentialOperations(1), 10)
		require.Equal(t, checker.VerdictInconclusive, out.Verdict)
		require.NoError(t, out.Err)
	}
}

func TestLongHistoryRetainsFewStates(t *testing.T) {
	const n = 10_000
	type state [4]int // too large for the allocator to batch
	for name, c := range map[string]struct {
		overlapping int
		want        checker.Verdict
	}{
		"sequential":               {0, checker.VerdictLinearizable},
		"concurrent":               {n, checker.VerdictLinearizable},
		"violation after a choice": {1, checker.VerdictNotLinearizable},
	} {
		var states []weak.Pointer[state]
		most := 0
		counter := porcupine.Model{
			Init:  func() any { return new(state) },
			Equal: func(a, b any) bool { return *a.(*state) == *b.(*state) },
			Step: func(before, input, _ any) (bool, any) {
				next := &state{before.(*state)[0] + 1}
				states = append(states, weak.Make(next))
				if len(states)%(n/2) == 0 {
					runtime.GC()
					live := 0
					for _, p := range states {
						if p.Value() != nil {
							live++
						}
					}
					most = max(most, live)
				}
				return input != n-1 || c.want == checker.VerdictLinearizable, next
			},
		}
		history := sequentialOperations(n)
		for i := range c.overlapping {
			history[i].Return++
		}
		require.Equal(t, c.want, checker.LinearizableModel(counter, history, 0).Verdict, name)
		require.Positive(t, most, name)
		require.Less(t, most, n/20, name)
	}
}
