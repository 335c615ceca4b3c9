package explain

import (
	"cmp"
	"slices"

	"raftsim/checker"
	"raftsim/internal/model/script"
	"raftsim/raft/kv"
)

// contradicting returns a few operations that show a linearizability violation, or nil if the run has none. A history
// may have many violations; these end with the operation that the verdict names.
func (p *Replay) contradicting() []checker.Operation {
	l := p.result.Linearizability
	if l == nil || l.Verdict != checker.VerdictNotLinearizable {
		return nil
	}
	if property, _ := p.result.Violation(); property != script.Linearizability && p.result.Event != 0 {
		return nil // the history is a second failure, and not the one to explain
	}
	ops, culprit := l.Contradicting(), l.Culprit()
	byReturn := func(a, b checker.Operation) int { return cmp.Compare(a.Return, b.Return) }
	if culprit == nil || len(ops) > 0 && slices.MaxFunc(ops, byReturn).Return == culprit.Operation.Return {
		return ops
	}
	wrong := culprit.Operation
	earlier := slices.DeleteFunc(p.operationsOn(wrong.Key), func(o checker.Operation) bool {
		return o.Unknown || o.Return >= wrong.Call
	})
	slices.SortStableFunc(earlier, byReturn)
	// The write of the observed value, and the latest operation that wrote or saw a different one.
	ops = []checker.Operation{wrong}
	var source, newer bool
	for _, o := range slices.Backward(earlier) {
		value, writes := o.Result.Value, o.Op != kv.Get && (o.Op != kv.CAS || o.Result.Swapped)
		if writes {
			value = o.Value
		}
		switch same := value == wrong.Result.Value; {
		case same && writes && !source:
			source, ops = true, append(ops, o)
		case !same && !newer && !source:
			newer, ops = true, append(ops, o)
		}
	}
	slices.Reverse(ops)
	return ops
}

func (p *Replay) operationsOn(key string) []checker.Operation {
	all := slices.Clone(p.result.History.Operations())
	return slices.DeleteFunc(all, func(o checker.Operation) bool { return o.Key != key })
}

// around returns the other operations on the same key that began before and after the last of ops did.
func (p *Replay) around(ops []checker.Operation) (before, after []checker.Operation) {
	last := slices.MaxFunc(ops, func(a, b checker.Operation) int { return cmp.Compare(a.Call, b.Call) })
	for _, o := range p.operationsOn(last.Key) {
		switch {
		case o.Call > last.Call:
			after = append(after, o)
		case !slices.ContainsFunc(ops, func(c checker.Operation) bool { return c.Client == o.Client && c.Call == o.Call }):
			before = append(before, o)
		}
	}
	// The search for a description is cubic in the number of operations.
	const nearest = 300
	return before[max(0, len(before)-nearest):], after[:min(len(after), nearest)]
}
