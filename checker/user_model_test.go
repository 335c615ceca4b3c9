package checker_test

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"

	"raftsim/checker"
)

// fifo pushes a positive input and pops for 0. A pop of the empty queue returns 0, and a nil output is unknown.
var fifo = porcupine.Model{
	Init: func() any { return []int{} },
	Step: func(state, input, output any) (bool, any) {
		q := state.([]int)
		switch {
		case input != 0:
			return true, append(slices.Clip(q), input.(int))
		case len(q) == 0:
			return output == nil || output == 0, q
		}
		return output == nil || output == q[0], q[1:]
	},
	Equal: func(a, b any) bool { return slices.Equal(a.([]int), b.([]int)) },
}

func fifoOp(input int, output any, call, ret time.Duration) checker.ModelOperation {
	return checker.ModelOperation{Client: 1, Input: input, Output: output, Call: call, Return: ret, Unknown: ret < 0}
}

func TestModelAgreesWithPorcupine(t *testing.T) {
	verdicts := map[checker.Verdict]int{}
	for seed := range uint64(3000) {
		r := rand.New(rand.NewPCG(seed, 0))
		var history []checker.ModelOperation
		var reference []porcupine.Operation
		for range 1 + r.IntN(8) {
			call := time.Duration(r.IntN(12))
			o := fifoOp(r.IntN(2)*(1+r.IntN(2)), r.IntN(3), call, call+time.Duration(r.IntN(6)))
			o.Order = r.Uint64N(4) // wrong hints must not change the verdict
			ret := int64(o.Return)
			if r.IntN(5) == 0 {
				o.Unknown, o.Output, ret = true, nil, math.MaxInt64
			}
			history = append(history, o)
			reference = append(reference, porcupine.Operation{Input: o.Input, Output: o.Output, Call: int64(call), Return: ret})
		}
		out := checker.LinearizableModel(fifo, history, 0)
		verdicts[out.Verdict]++
		require.Equal(t, porcupine.CheckOperations(fifo, reference), out.Verdict == checker.VerdictLinearizable, seed)
	}
	require.Greater(t, verdicts[checker.VerdictLinearizable], 500)
	require.Greater(t, verdicts[checker.VerdictNotLinearizable], 500)
	require.Zero(t, verdicts[checker.VerdictInconclusive])
}

func TestModelNamesTheRejectedOperation(t *testing.T) {
	history := []checker.ModelOperation{fifoOp(0, 8, 5, 6), fifoOp(7, 0, 1, 2), fifoOp(8, 0, 3, 4)}
	out := checker.LinearizableModel(fifo, history, 0)
	require.Equal(t, checker.VerdictNotLinearizable, out.Verdict)
	require.Equal(t, []int{1, 2}, out.Prefix)
	require.Zero(t, out.Rejected)
	require.Equal(t, "client 1: the model rejects 0 -> 8 in state [7 8]", out.String())
}

func TestUnknownModelOperationIsOptional(t *testing.T) {
	check := func(history ...checker.ModelOperation) checker.Verdict {
		return checker.LinearizableModel(fifo, history, 0).Verdict
	}
	push := fifoOp(7, nil, 3, -1)
	require.Equal(t, checker.VerdictLinearizable, check(push, fifoOp(0, 0, 4, 5), fifoOp(0, 7, 6, 7)))
	require.Equal(t, checker.VerdictLinearizable, check(fifoOp(0, 9, 1, -1)), "the model accepts it nowhere")
	require.Equal(t, checker.VerdictNotLinearizable, check(push, fifoOp(0, 7, 1, 2)), "before its call")
	require.Equal(t, checker.VerdictNotLinearizable, check(push, fifoOp(0, 7, 4, 5), fifoOp(0, 7, 6, 7)), "twice")
}

// reversedPushes returns concurrent pushes whose only valid order is the last that the search tries.
func reversedPushes(n int) (history []checker.ModelOperation) {
	for i := 1; i <= n; i++ {
		at := time.Duration(2 * (n - i + 1))
		history = append(history, fifoOp(i, 0, 0, 1), fifoOp(0, i, at, at+1))
	}
	return history
}

func TestModelBudgetAndHints(t *testing.T) {
	history := reversedPushes(12)
	out := checker.LinearizableModel(fifo, history, 1000)
	require.Equal(t, checker.VerdictInconclusive, out.Verdict)
	require.NoError(t, out.Err)
	require.Contains(t, out.String(), "exhausted its step budget")
	require.Equal(t, out, checker.LinearizableModel(fifo, history, 1000))

	for i := 0; i < len(history); i += 2 {
		history[i].Order = uint64(len(history) - i)
	}
	out = checker.LinearizableModel(fifo, history, 1)
	require.Equal(t, checker.VerdictLinearizable, out.Verdict)
	require.Equal(t, len(history), out.Steps)
}

func TestModelViolationOutranksAnUndecidedPartition(t *testing.T) {
	byClient := fifo
	byClient.Partition = func(all []porcupine.Operation) [][]porcupine.Operation {
		parts := make([][]porcupine.Operation, 3)
		for _, o := range all {
			parts[o.ClientId] = append(parts[o.ClientId], o)
		}
		return parts
	}
	history := append(reversedPushes(12), checker.ModelOperation{Client: 2, Input: 0, Output: 0})
	require.Equal(t, checker.VerdictInconclusive, checker.LinearizableModel(byClient, history, 1000).Verdict)
	history[24].Output = 1
	out := checker.LinearizableModel(byClient, history, 1000)
	require.Equal(t, checker.VerdictNotLinearizable, out.Verdict)
	require.Equal(t, 24, out.Rejected)
}

func TestUnusableModelIsNeverAPass(t *testing.T) {
	type partitions = [][]porcupine.Operation
	for want, spoil := range map[string]func(*porcupine.Model, *checker.ModelOperation){
		"needs both Init and Step": func(m *porcupine.Model, _ *checker.ModelOperation) { m.Step = nil },
		"the model panicked":       func(_ *porcupine.Model, o *checker.ModelOperation) { o.Input = "7" },
		"before its call":          func(_ *porcupine.Model, o *checker.ModelOperation) { o.Return = 0 },
		"Partition made 7 return before": func(m *porcupine.Model, _ *checker.ModelOperation) {
			m.Partition = func([]porcupine.Operation) partitions { return partitions{{{Input: 7, Call: 1}}} }
		},
		"separated a call": func(m *porcupine.Model, _ *checker.ModelOperation) {
			m.PartitionEvent = func(all []porcupine.Event) [][]porcupine.Event { return [][]porcupine.Event{all[:1]} }
		},
		"did not pair": func(m *porcupine.Model, _ *checker.ModelOperation) {
			m.PartitionEvent = func(all []porcupine.Event) [][]porcupine.Event { return [][]porcupine.Event{all[1:]} }
		},
	} {
		model, op := fifo, fifoOp(7, 0, 1, 2)
		spoil(&model, &op)
		out := checker.LinearizableModel(model, []checker.ModelOperation{op}, 0)
		require.Equal(t, checker.VerdictInconclusive, out.Verdict, want)
		require.ErrorContains(t, out.Err, want)
	}
}
