package checker

import (
	"context"
	"math"
	"reflect"
	"slices"

	// determinism: a model may poll its context from goroutines of its own
	"sync/atomic"

	"github.com/anishathalye/porcupine"
)

// stepCost is the cost of a call of Step. A call of Equal costs 1, because it allocates and retains nothing.
const stepCost = 32

// meteredModel calls a model for one search, and charges each call to the budget. Once that is exhausted, the results
// of its methods are meaningless.
type meteredModel struct {
	*porcupine.Model
	ctx *pollingContext
	// spent and limit are in calls of Equal. compared is the part of spent that went into comparisons.
	spent, compared, limit int64
	calls                  int
	// powerSet reports whether the model comes from ToModel, whose states are sets of the type []any.
	powerSet bool
	// byIdentity makes == the default equality. mergedDistinct reports whether that would have made a difference.
	byIdentity, mergedDistinct bool
}

func newMeteredModel(model *porcupine.Model, budget, operations int, byIdentity bool) *meteredModel {
	limit := stepCost * (min(int64(budget), math.MaxInt64/(4*stepCost)) + int64(operations))
	ctx, cancel := context.WithCancel(context.Background())
	return &meteredModel{
		Model: model, ctx: &pollingContext{Context: ctx, cancel: cancel},
		limit: limit, powerSet: isPowerSet(model), byIdentity: byIdentity,
	}
}

// isPowerSet recognizes the closures of [porcupine.NondeterministicModel.ToModel] by their code.
func isPowerSet(m *porcupine.Model) bool {
	if m.StepContext == nil {
		return false
	}
	known := (&porcupine.NondeterministicModel{Step: func(_, _, _ any) []any { return nil }}).ToModel()
	// determinism: only the equality of the addresses matters
	same := func(f, g any) bool { return reflect.ValueOf(f).Pointer() == reflect.ValueOf(g).Pointer() }
	return same(m.StepContext, known.StepContext) && same(m.Equal, known.Equal)
}

func (m *meteredModel) exhausted() bool { return m.spent > m.limit }

// charge reports whether the budget covers one more call.
func (m *meteredModel) charge(cost int64) bool {
	m.spent += cost
	if m.exhausted() {
		return false
	}
	m.calls++
	return true
}

// advice returns the end of the message about an exhausted budget.
func (m *meteredModel) advice() string {
	if m.Hash == nil && m.compared > m.spent/2 {
		return "; most of it went into comparing states, so add Hash to the model"
	}
	return ""
}

func (m *meteredModel) step(state any, o *ModelOperation) (ok bool, next any) {
	switch {
	case !m.charge(stepCost):
		return false, nil
	case m.powerSet:
		return m.stepEach(state.([]any), o)
	}
	return m.call(state, o)
}

// repeat returns the result of a step that the model has accepted before. It is free.
func (m *meteredModel) repeat(state any, o *ModelOperation) any {
	free := *m
	free.spent = 0
	ok, next := free.step(state, o)
	if !ok {
		panic("Step rejected an operation that it had accepted in the same state, so it is not a pure function")
	}
	return next
}

func (m *meteredModel) call(state any, o *ModelOperation) (ok bool, next any) {
	if m.StepContext == nil {
		return m.Step(state, o.Input, o.Output)
	}
	m.ctx.left.Store(m.limit)
	ok, next = m.StepContext(m.ctx, state, o.Input, o.Output)
	if m.ctx.left.Load() < 0 {
		m.spent = m.limit + 1
	}
	return ok, next
}

// stepEach steps a set of states one by one, and merges the results. ToModel's own merge takes quadratic time, and
// cannot be canceled.
func (m *meteredModel) stepEach(states []any, o *ModelOperation) (bool, any) {
	var merged []any
	seen := map[uint64][]any{}
	for i := 0; i < len(states) && m.charge(1); i++ {
		ok, next := m.call(states[i:i+1], o)
		if !ok {
			continue
		}
		for _, state := range next.([]any) {
			var single any = []any{state}
			if hash := m.hash(single); !m.contains(seen[hash], single) {
				seen[hash], merged = append(seen[hash], single), append(merged, state)
			}
		}
		// A state beyond the size of the old set takes as much memory as a step.
		if grown := len(merged) - len(states); m.spent+stepCost*int64(grown) > m.limit {
			m.spent = m.limit + 1
		}
	}
	return len(merged) > 0, merged
}

func (m *meteredModel) hash(state any) uint64 {
	switch {
	case m.Hash != nil:
		return m.Hash(state)
	case m.Equal == nil:
		return deepHash(state)
	}
	return 0
}

// contains reports whether one of the states equals the given one.
func (m *meteredModel) contains(states []any, state any) bool {
	return slices.ContainsFunc(states, func(other any) bool {
		cost := int64(1)
		if m.powerSet && len(state.([]any)) == len(other.([]any)) {
			cost = int64(len(state.([]any)))
		}
		m.compared += cost
		if !m.charge(cost) {
			return true
		}
		equal := m.equal(state, other)
		if equal { // ToModel has searched the other set for every element
			m.spent += cost * (cost - 1) / 2
		}
		return equal
	})
}

func (m *meteredModel) equal(a, b any) bool {
	if m.Equal != nil {
		return m.Equal(a, b)
	}
	if !reflect.DeepEqual(a, b) {
		return false
	}
	distinct := a != nil && reflect.ValueOf(a).Comparable() && a != b
	m.mergedDistinct = m.mergedDistinct || distinct
	return !distinct || !m.byIdentity
}

// pollingContext cancels itself after a number of polls, which takes the place of porcupine's timeout.
type pollingContext struct {
	context.Context
	cancel context.CancelFunc
	left   atomic.Int64
}

func (c *pollingContext) Err() error {
	c.poll()
	return c.Context.Err()
}

// determinism: the channel is closed by a count of calls
func (c *pollingContext) Done() <-chan struct{} {
	c.poll()
	return c.Context.Done()
}

func (c *pollingContext) poll() {
	if c.left.Add(-1) < 0 {
		c.cancel()
	}
}
