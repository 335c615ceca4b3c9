package checker

import (
	"cmp"
	"errors"
	"fmt"
	"runtime/debug"
	"time"

	"github.com/anishathalye/porcupine"
)

// ModelOperation is one operation of a history that [LinearizableModel] checks.
type ModelOperation struct {
	// Client identifies the caller in messages. It does not order operations.
	Client uint64
	// Input and Output are passed to the model unchanged.
	Input, Output any
	// Call and Return are inclusive bounds on when the operation took effect. Return is unused if Unknown is set.
	Call, Return time.Duration
	// Unknown reports that the operation took effect at any time after Call, or never. The checker tries both. The
	// model must accept its Output, usually nil, wherever the operation could have taken effect.
	Unknown bool
	// Order is the operation's position in the execution, such as its log index, or 0. It is only a hint, which makes
	// the check linear if it is right.
	Order uint64
}

// ModelOutcome is the result of [LinearizableModel].
type ModelOutcome struct {
	Verdict Verdict
	// Steps counts the calls of the model's Step and Equal, except those that recompute a state to save memory.
	Steps int
	// Prefix is the longest valid order that was found in the partition that has the verdict, and Rejected is the most
	// urgent operation that could not follow it. Both are indexes into the history. Rejected is -1 unless the verdict
	// is [VerdictNotLinearizable]. An operation that a partition function has built without the original's Metadata is
	// attributed to the most similar one.
	Prefix   []int
	Rejected int
	// Err is set if the model or the history is unusable, or if the model panicked. The verdict is then inconclusive.
	Err error

	text string
}

// String describes the outcome in one line.
func (o ModelOutcome) String() string {
	if o.Err != nil {
		return o.Err.Error()
	}
	return cmp.Or(o.text, o.Verdict.String())
}

// LinearizableModel checks a history against any sequential specification. Within its budget, it gives the verdict of
// [porcupine.CheckOperations], or of [porcupine.CheckEvents] if the model has PartitionEvent but no Partition.
//
// The model needs Init, and Step or StepContext, which must be pure functions. It is called only from the caller's
// goroutine. A partition function may split, rewrite or drop operations, and only those that it returns are checked.
// Equal defaults to [reflect.DeepEqual]. If that has merged states which == tells apart, a violation is checked again
// with ==, and stands unless that search finds an order. A model with an Equal should have a Hash too.
//
// The budget limits the steps of each search of a partition, beyond one for each operation; 0 or less means
// [DefaultBudget]. A call of Step is one step, and so are 32 calls of Equal. For a [porcupine.NondeterministicModel],
// each call for a single possible state counts as a call of Equal. The context of StepContext is canceled once one call
// has polled it 32 times for each step of the budget. No clock is involved, so the outcome is the same on every
// machine.
//
// The first search follows the hints, and then the order of returns. If it exhausts the budget, a second one follows
// the order of calls, as porcupine does. If both do, the verdict is [VerdictInconclusive], unless another partition has
// a violation.
func LinearizableModel(model porcupine.Model, history []ModelOperation, budget int) (out ModelOutcome) {
	unusable := func(err error) ModelOutcome {
		return ModelOutcome{Verdict: VerdictInconclusive, Steps: out.Steps, Rejected: -1, Err: err}
	}
	defer func() {
		if v := recover(); v != nil {
			out = unusable(&modelPanic{v, string(debug.Stack())})
		}
	}()
	if model.Init == nil || model.Step == nil && model.StepContext == nil {
		return unusable(errors.New("the model needs both Init and Step"))
	}
	partitions, err := partitionHistory(&model, history)
	if err != nil {
		return unusable(err)
	}
	if budget <= 0 {
		budget = DefaultBudget
	}
	out = ModelOutcome{Verdict: VerdictLinearizable, Rejected: -1}
	if len(partitions) == 0 && len(history) > 0 {
		out.text = "linearizable, but the model's partitions hold none of the operations"
	}
	for _, part := range partitions {
		s, steps := searchPartition(&model, part, budget)
		out.Steps += steps
		if s.verdict == VerdictLinearizable || s.verdict == out.Verdict {
			continue
		}
		out.Verdict, out.Prefix = s.verdict, s.longestPrefix()
		if s.verdict == VerdictInconclusive {
			out.text = fmt.Sprintf("the search exhausted its step budget after ordering %d of %d operations%s",
				len(out.Prefix), len(part), s.model.advice())
			continue
		}
		op := &part[s.stuck.urgent]
		out.Rejected = op.origin
		out.text = fmt.Sprintf("client %d: the model rejects %s in state %s", op.Client,
			describeOr(func() string { return model.DescribeOperation(op.Input, op.Output) },
				model.DescribeOperation != nil, "%+v -> %+v", op.Input, op.Output),
			describeOr(func() string { return model.DescribeState(s.stuckState) },
				model.DescribeState != nil, "%+v", s.stuckState))
		break
	}
	return out
}

// modelPanic is the error of a model that has panicked.
type modelPanic struct {
	value any
	stack string
}

func (p *modelPanic) Error() string { return fmt.Sprintf("the model panicked: %v", p.value) }
func (p *modelPanic) Stack() string { return p.stack }

// searchPartition returns the search that decides a partition, or else the first, and the steps of all searches.
func searchPartition(model *porcupine.Model, part []partOperation, budget int) (_ *modelSearch, steps int) {
	search := func(byCall, byIdentity bool) *modelSearch {
		s := newModelSearch(newMeteredModel(model, budget, len(part), byIdentity), part, byCall)
		defer s.model.ctx.cancel()
		s.verdict = s.run()
		s.failed = nil // the next search needs the memory
		steps += s.model.calls
		return s
	}
	inEitherOrder := func(byIdentity bool) *modelSearch {
		first := search(false, byIdentity)
		if first.verdict == VerdictInconclusive && first.reordered {
			if second := search(true, byIdentity); second.verdict != VerdictInconclusive {
				return second
			}
		}
		return first
	}
	s := inEitherOrder(false)
	// An order that was found proves itself. Any other verdict relies on equal states having equal futures.
	if s.verdict != VerdictLinearizable && s.model.mergedDistinct {
		if exact := inEitherOrder(true); exact.verdict == VerdictLinearizable {
			s = exact
		}
	}
	return s, steps
}

// describeOr returns the model's description if it has one that does not panic, and otherwise formats the values.
// Porcupine describes nothing during a check, so a broken description must not change the verdict.
func describeOr(describe func() string, defined bool, format string, values ...any) (text string) {
	if !defined {
		return fmt.Sprintf(format, values...)
	}
	defer func() {
		if recover() != nil {
			text = fmt.Sprintf(format, values...)
		}
	}()
	return describe()
}
