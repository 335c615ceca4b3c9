package fileop

import (
	"slices"
	"strings"
)

// Errors is a set of operations that always fail. It has one bit per name of [ErrorNames].
type Errors uint8

const shortWrites Errors = 1 << (Read + 1)

// ErrorNames returns the name of each kind, and then the name for short writes.
func ErrorNames() (names []string) {
	for k := range Read + 1 {
		names = append(names, k.String())
	}
	return append(names, "short-write")
}

// ErrorNamed returns the set with one error, or the empty set for an unknown name.
func ErrorNamed(name string) Errors {
	if i := slices.Index(ErrorNames(), name); i >= 0 {
		return 1 << i
	}
	return 0
}

// Outcome returns the outcome for operations of a kind.
func (e Errors) Outcome(k Kind) Outcome {
	switch {
	case e&(1<<k) != 0:
		return Fail
	case k == Write && e&shortWrites != 0:
		return Short
	}
	return Succeed
}

func (e Errors) String() string {
	return strings.Join(slices.DeleteFunc(ErrorNames(), func(name string) bool { return e&ErrorNamed(name) == 0 }), ", ")
}
