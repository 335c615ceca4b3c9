package checker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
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
	// Steps counts the calls of the model's Step and Equal.
	Steps int
	// Prefix is the longest valid order that was found in the partition that has the verdict, and Rejected is the most
	// urgent operation that could not follow it. Both are indexes into the history. Rejected is -1 unless the verdict
	// is [VerdictNotLinearizable].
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

// LinearizableModel checks a history against any sequential specification.
//
// The model needs Init and Step, which must not modify a state. Equal defaults to [reflect.DeepEqual]. Partition, Hash,
// DescribeOperation and DescribeState are used if they are set. The model is called only from the caller's goroutine.
//
// The budget limits the calls of Step and Equal per partition, beyond one for each operation; 0 or less means
// [DefaultBudget]. No clock is involved, so the outcome is the same on every machine. A search that exhausts the budget
// is [VerdictInconclusive], unless another partition has a violation.
func LinearizableModel(model porcupine.Model, history []ModelOperation, budget int) (out ModelOutcome) {
	unusable := func(err error) ModelOutcome {
		return ModelOutcome{Verdict: VerdictInconclusive, Steps: out.Steps, Rejected: -1, Err: err}
	}
	defer func() {
		if v := recover(); v != nil {
			out = unusable(fmt.Errorf("the model panicked: %v", v))
		}
	}()
	if err := completeModel(&model); err != nil {
		return unusable(err)
	}
	partitions, err := partitionHistory(&model, history)
	if err != nil {
		return unusable(err)
	}
	if budget <= 0 {
		budget = DefaultBudget
	}
	out = ModelOutcome{Verdict: VerdictLinearizable, Rejected: -1}
	for _, members := range partitions {
		s := newModelSearch(&model, history, members)
		verdict := s.run(budget)
		out.Steps += s.steps
		if verdict == VerdictLinearizable || verdict == out.Verdict {
			continue
		}
		out.Verdict, out.Prefix = verdict, s.longestPrefix()
		if verdict == VerdictInconclusive {
			out.text = fmt.Sprintf("the search exhausted its step budget after ordering %d of %d operations",
				len(out.Prefix), len(members))
			continue
		}
		out.Rejected = members[s.stuck.urgent]
		op := &history[out.Rejected]
		out.text = fmt.Sprintf("client %d: the model rejects %s in state %s", op.Client,
			model.DescribeOperation(op.Input, op.Output), model.DescribeState(s.stuck.state))
		break
	}
	return out
}

// completeModel fills in the optional functions of a model.
func completeModel(m *porcupine.Model) error {
	if step := m.StepContext; step != nil {
		m.Step = func(state, input, output any) (bool, any) { return step(context.Background(), state, input, output) }
	}
	switch {
	case m.Init == nil || m.Step == nil:
		return errors.New("the model needs both Init and Step")
	case m.Partition == nil && m.PartitionEvent != nil:
		return errors.New("the model has PartitionEvent, which applies only to events; set Partition too")
	}
	if m.Equal == nil {
		m.Equal = reflect.DeepEqual
	}
	if m.Hash == nil {
		m.Hash = func(any) uint64 { return 0 }
	}
	if m.DescribeOperation == nil {
		m.DescribeOperation = func(input, output any) string { return fmt.Sprintf("%+v -> %+v", input, output) }
	}
	if m.DescribeState == nil {
		m.DescribeState = func(state any) string { return fmt.Sprintf("%+v", state) }
	}
	return nil
}

// historyIndex is the Metadata by which an operation is recognized in a partition.
type historyIndex int

// partitionHistory returns the indexes of each partition's operations, by call time. The partitions are sorted too,
// because Partition may return them in map order.
func partitionHistory(m *porcupine.Model, history []ModelOperation) ([][]int, error) {
	all := make([]porcupine.Operation, len(history))
	for i, o := range history {
		if !o.Unknown && o.Return < o.Call {
			return nil, fmt.Errorf("operation %d returns at %v, before its call at %v", i, o.Return, o.Call)
		}
		all[i] = porcupine.Operation{
			ClientId: int(o.Client), Input: o.Input, Output: o.Output, Call: int64(o.Call), Return: int64(o.Return),
			Metadata: historyIndex(i),
		}
		if o.Unknown {
			all[i].Return = math.MaxInt64
		}
	}
	parts := [][]porcupine.Operation{all}
	if m.Partition != nil && len(all) > 0 {
		parts = m.Partition(all)
	}
	partitions, placed := make([][]int, len(parts)), make([]bool, len(history))
	for p, part := range parts {
		for _, o := range part {
			i, ok := o.Metadata.(historyIndex)
			if !ok {
				return nil, errors.New("the model's Partition must return its operations unchanged")
			}
			partitions[p], placed[i] = append(partitions[p], int(i)), true
		}
		slices.SortFunc(partitions[p], func(a, b int) int {
			return cmp.Or(cmp.Compare(history[a].Call, history[b].Call), cmp.Compare(a, b))
		})
	}
	if i := slices.Index(placed, false); i >= 0 {
		return nil, fmt.Errorf("the model's Partition left out %s, which would go unchecked",
			m.DescribeOperation(history[i].Input, history[i].Output))
	}
	slices.SortFunc(partitions, slices.Compare)
	return partitions, nil
}
