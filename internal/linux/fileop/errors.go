package fileop

import (
	"slices"
	"strings"
)

// Errors is a set of operations that always fail. It has one bit per name of [ErrorNames].
type Errors uint64

// setting is a value of a scenario's disk.fail. Without kinds, it covers each operation that can have the outcome.
type setting struct {
	name    string
	outcome Outcome
	kinds   []Kind
}

// settings is in the order of the bits, which stored traces contain.
var settings = []setting{
	failing(Create), failing(Write), failing(Sync), failing(Rename), failing(Remove), failing(Truncate), failing(Read),
	{"short-write", Short, []Kind{Write}}, failing(Open), failing(List), failing(Close),
	{"sync-no-space", NoSpace, nil}, {"read-only", ReadOnly, nil},
}

func failing(k Kind) setting { return setting{k.String(), Fail, []Kind{k}} }

// ErrorNames returns the name of each bit.
func ErrorNames() (names []string) {
	for _, s := range settings {
		names = append(names, s.name)
	}
	return names
}

// ErrorNamed returns the set with one error, or the empty set for an unknown name.
func ErrorNamed(name string) Errors {
	if i := slices.Index(ErrorNames(), name); i >= 0 {
		return 1 << i
	}
	return 0
}

// OutcomeOf returns the outcome for an operation.
func (e Errors) OutcomeOf(op Op) Outcome {
	for i, s := range settings {
		if e&(1<<i) != 0 && (slices.Contains(s.kinds, op.Kind) || s.kinds == nil && op.Can(s.outcome)) {
			return s.outcome
		}
	}
	return Succeed
}

// Outcome returns the outcome for those operations of a kind that can fail in the most ways.
func (e Errors) Outcome(k Kind) Outcome {
	return e.OutcomeOf(Op{Kind: k, Space: NeedsBlocks, Writable: true})
}

func (e Errors) String() string {
	return strings.Join(slices.DeleteFunc(ErrorNames(), func(name string) bool { return e&ErrorNamed(name) == 0 }), ", ")
}
