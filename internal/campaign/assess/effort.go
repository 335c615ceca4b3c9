package assess

import (
	"errors"
	"slices"

	"raftsim/internal/model/script"
)

// Effort is the value of --effort. It selects counts of runs, never times, so every machine gets the same result.
type Effort string

// The levels of effort.
const (
	Quick    Effort = "quick"
	Normal   Effort = "normal"
	Thorough Effort = "thorough"
)

// ParseEffort returns the level with a name.
func ParseEffort(text string) (Effort, error) {
	if e := Effort(text); slices.Contains([]Effort{Quick, Normal, Thorough}, e) {
		return e, nil
	}
	return "", errors.New("want quick, normal or thorough")
}

// amount is a count for each effort.
type amount struct{ quick, normal, thorough uint64 }

func (a amount) at(e Effort) uint64 {
	switch e {
	case Quick:
		return a.quick
	case Thorough:
		return a.thorough
	}
	return a.normal
}

// budgetScale returns the factor for the limits on system calls.
func (e Effort) budgetScale() int64 { return int64(amount{1, 1, 10}.at(e)) }

// seedSet returns the set-th range of count seeds, so that different sets share no seed. The first set is 1..count.
func seedSet(set, count uint64) script.Seeds {
	const maxSet = 1 << 40 // keeps the product from overflowing
	first := (set-1)%maxSet*count + 1
	return script.Seeds{{First: first, Last: first + count - 1}}
}
