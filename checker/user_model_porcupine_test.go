package checker_test

import (
	"cmp"
	"context"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"

	"raftsim/checker"
)

// cellInput writes a positive value to one of two registers, or reads. A read returns both registers as a [2]int, of
// which the model checks the one that key names. A nil output is unknown.
type cellInput struct{ key, value int }

func stepCell(state, input, output any) (bool, any) {
	in := input.(cellInput)
	if in.value > 0 {
		return true, in.value
	}
	return output == nil || output.([2]int)[in.key] == state, state
}

// cellModel is a register whose state is stored in some representation.
func cellModel[S any](encode func(int) S, decode func(S) int) porcupine.Model {
	return porcupine.Model{
		Init: func() any { return encode(0) },
		Step: func(state, input, output any) (bool, any) {
			ok, next := stepCell(decode(state.(S)), input, output)
			return ok, encode(next.(int))
		},
	}
}

func unusualModels() map[string]porcupine.Model {
	same := func(v int) int { return v }
	type ring struct {
		next  *ring
		value map[string]int
	}
	tokens := []*int{new(int), new(int), new(int)} // deeply equal, and yet distinct
	lossy := porcupine.NondeterministicModel{
		Init: func() []any { return []any{0, 0} },
		Step: func(state, input, output any) []any {
			if ok, next := stepCell(state, input, output); ok {
				return []any{next, state}
			}
			return nil
		},
	}
	hashed := lossy
	hashed.Hash = func(state any) uint64 { return uint64(state.(int) % 2) }
	wrapped, inner := lossy.ToModel(), lossy.ToModel()
	wrapped.StepContext = func(ctx context.Context, state, input, output any) (bool, any) {
		return inner.StepContext(ctx, state, input, output)
	}
	withContext, undescribable := cellModel(same, same), cellModel(same, same)
	withContext.Step = func(_, _, _ any) (bool, any) { panic("StepContext takes precedence") }
	withContext.StepContext = func(ctx context.Context, state, input, output any) (bool, any) {
		ok, next := stepCell(state, input, output)
		return ok && ctx.Err() == nil, next
	}
	undescribable.DescribeState = func(state any) string { return state.(string) }
	undescribable.DescribeOperation = func(input, _ any) string { return input.(string) }
	return map[string]porcupine.Model{
		"plain": cellModel(same, same), "context": withContext, "broken descriptions": undescribable,
		"nondeterministic": lossy.ToModel(), "nondeterministic with Hash": hashed.ToModel(), "wrapped": wrapped,
		"identity": cellModel(func(v int) *int { return tokens[v] }, func(p *int) int { return slices.Index(tokens, p) }),
		"cyclic": cellModel(func(v int) *ring {
			r := &ring{value: map[string]int{"v": v, "other": 1}}
			r.next = r
			return r
		}, func(r *ring) int { return r.value["v"] }),
		"nil state": {Init: func() any { return nil }, Step: func(state, input, output any) (bool, any) {
			ok, next := stepCell(cmp.Or(state, any(0)), input, output)
			if next == 0 {
				next = nil
			}
			return ok, next
		}},
	}
}

// byCell returns a Partition that rewrites each operation, and groups the results by key, in map order.
func byCell(rewrite func(porcupine.Operation) []porcupine.Operation) func(*porcupine.Model) {
	return func(m *porcupine.Model) {
		m.Partition = func(all []porcupine.Operation) [][]porcupine.Operation {
			parts := map[int][]porcupine.Operation{-1: nil}
			for _, original := range slices.Backward(all) {
				for _, o := range rewrite(original) {
					parts[o.Input.(cellInput).key] = append(parts[o.Input.(cellInput).key], o)
				}
			}
			return slices.Collect(maps.Values(parts))
		}
	}
}

func eventsByCell(rewrite func(porcupine.Event) porcupine.Event) func(*porcupine.Model) {
	return func(m *porcupine.Model) {
		m.PartitionEvent = func(all []porcupine.Event) [][]porcupine.Event {
			parts, keys := make([][]porcupine.Event, 2), map[int]int{}
			for _, e := range all {
				if e.Kind == porcupine.CallEvent {
					keys[e.Id] = e.Value.(cellInput).key
				}
				parts[keys[e.Id]] = append(parts[keys[e.Id]], rewrite(e))
			}
			return parts
		}
	}
}

func unusualPartitions() map[string]func(*porcupine.Model) {
	type op = porcupine.Operation
	return map[string]func(*porcupine.Model){
		"none":   func(*porcupine.Model) {},
		"by key": byCell(func(o op) []op { return []op{o} }),
		"splits": byCell(func(o op) []op {
			other, in := o, o.Input.(cellInput)
			other.Input = cellInput{1 - in.key, 0}
			if in.value > 0 {
				return []op{o}
			}
			return []op{o, other}
		}),
		"drops": byCell(func(o op) []op {
			return slices.DeleteFunc([]op{o}, func(o op) bool { return o.ClientId == 0 })
		}),
		"rebuilds": byCell(func(o op) []op {
			return []op{{Input: o.Input, Output: o.Output, Call: o.Call, Return: o.Return, Metadata: "mine"}}
		}),
		"retimes": byCell(func(o op) []op {
			o.Call, o.Return = o.Call-1, min(o.Return, o.Call+1)
			return []op{o}
		}),
		"invents": byCell(func(o op) []op {
			if o.ClientId > 0 {
				return []op{o}
			}
			return []op{o, {Input: cellInput{0, 1}, Call: o.Call + 3, Return: o.Call + 4}}
		}),
		"events": eventsByCell(func(e porcupine.Event) porcupine.Event { return e }),
		"renumbered events": eventsByCell(func(e porcupine.Event) porcupine.Event {
			return porcupine.Event{Kind: e.Kind, Value: e.Value, Id: 5 - 2*e.Id}
		}),
	}
}

func porcupineVerdict(m porcupine.Model, history []checker.ModelOperation) checker.Verdict {
	var (
		ops    []porcupine.Operation
		events []porcupine.Event
		times  []int64
	)
	for _, o := range history {
		if o.Unknown {
			o.Return = math.MaxInt64
		}
		ops = append(ops, porcupine.Operation{
			ClientId: int(o.Client), Input: o.Input, Output: o.Output, Call: int64(o.Call), Return: int64(o.Return),
		})
		times = append(times, int64(o.Call), int64(o.Return))
	}
	verdicts := map[bool]checker.Verdict{true: checker.VerdictLinearizable, false: checker.VerdictNotLinearizable}
	if m.PartitionEvent == nil {
		return verdicts[porcupine.CheckOperations(m, ops)]
	}
	slices.Sort(times)
	for _, now := range slices.Compact(times) {
		var returns []porcupine.Event
		for i, o := range ops {
			if o.Call == now {
				events = append(events, porcupine.Event{Kind: porcupine.CallEvent, Value: o.Input, Id: i})
			}
			if o.Return == now {
				returns = append(returns, porcupine.Event{Kind: porcupine.ReturnEvent, Value: o.Output, Id: i})
			}
		}
		events = append(events, returns...)
	}
	return verdicts[porcupine.CheckEvents(m, events)]
}

func cellHistory(r *rand.Rand) (history []checker.ModelOperation) {
	for range r.IntN(9) {
		call := time.Duration(r.IntN(10) - 3)
		o := checker.ModelOperation{
			Client: r.Uint64N(4), Input: cellInput{r.IntN(2), r.IntN(3)}, Output: [2]int{r.IntN(3), r.IntN(3)},
			Call: call, Return: call + time.Duration(r.IntN(6)), Order: r.Uint64N(3),
		}
		switch r.IntN(10) {
		case 0:
			o.Unknown, o.Output, o.Return = true, nil, 0
		case 1:
			o.Return = math.MaxInt64 // it must take effect all the same
		}
		history = append(history, o)
	}
	return history
}

func TestUnusualModelsAgreeWithPorcupine(t *testing.T) {
	const seeds = 250
	for modelName, model := range unusualModels() {
		for partitionName, partition := range unusualPartitions() {
			t.Run(modelName+"/"+partitionName, func(t *testing.T) {
				m, violations := model, 0
				partition(&m)
				for seed := range uint64(seeds) {
					history := cellHistory(rand.New(rand.NewPCG(seed, 1)))
					out := checker.LinearizableModel(m, history, 0)
					require.Equal(t, porcupineVerdict(m, history), out.Verdict, "seed %d: %v", seed, out)
					if out.Verdict == checker.VerdictNotLinearizable {
						violations++
						require.NotNil(t, history[out.Rejected].Input)
						require.Equal(t, out.Steps, checker.LinearizableModel(m, history, 0).Steps, "seed %d", seed)
					}
				}
				require.InDelta(t, seeds/2, violations, seeds*0.4, "both verdicts are common")
			})
		}
	}
}

// Pushes are popped so much later that the search must return to states that it has released.
func TestDeepBacktrackingAgreesWithPorcupine(t *testing.T) {
	verdicts := map[checker.Verdict]int{}
	for seed := range uint64(60) {
		r := rand.New(rand.NewPCG(seed, 2))
		n := 50 + r.IntN(50)
		history := make([]checker.ModelOperation, 2*n)
		for i := range n {
			at := time.Duration(i)
			history[i], history[n+i] = fifoOp(i+1, 0, at, at), fifoOp(0, i+1, 1000+at, 1000+at)
		}
		for range 3 {
			i := r.IntN(n - 1)
			history[n+i].Output, history[n+i+1].Output = history[n+i+1].Output, history[n+i].Output
			history[i].Return += time.Duration(min(r.IntN(5), 1))
		}
		out := checker.LinearizableModel(fifo, history, 0)
		require.Equal(t, porcupineVerdict(fifo, history), out.Verdict, "seed %d: %v", seed, out)
		verdicts[out.Verdict]++
	}
	require.Len(t, verdicts, 2)
}

func TestRebuiltOperationKeepsItsOrigin(t *testing.T) {
	m := unusualModels()["plain"]
	unusualPartitions()["rebuilds"](&m)
	history := []checker.ModelOperation{
		{Input: cellInput{0, 0}, Output: [2]int{9, 9}, Unknown: true},
		{Input: cellInput{0, 1}, Call: 1, Return: 2},
		{Input: cellInput{1, 0}, Output: [2]int{0, 7}, Call: 1, Return: 2},
	}
	require.Equal(t, checker.VerdictLinearizable, checker.LinearizableModel(m, history[:2], 0).Verdict)
	require.Equal(t, 2, checker.LinearizableModel(m, history, 0).Rejected)
}
