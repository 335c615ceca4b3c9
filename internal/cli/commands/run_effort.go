package commands

import (
	"errors"
	"slices"

	"raftsim/internal/model/script"
)

// effort is the value of --effort. It selects counts of runs, never times, so every machine gets the same result.
type effort string

const (
	effortQuick    effort = "quick"
	effortNormal   effort = "normal"
	effortThorough effort = "thorough"
)

func parseEffort(text string) (effort, error) {
	if e := effort(text); slices.Contains([]effort{effortQuick, effortNormal, effortThorough}, e) {
		return e, nil
	}
	return "", errors.New("want quick, normal or thorough")
}

// amount is a count for each effort.
type amount struct{ quick, normal, thorough uint64 }

func (a amount) at(e effort) uint64 {
	switch e {
	case effortQuick:
		return a.quick
	case effortThorough:
		return a.thorough
	}
	return a.normal
}

// budgetScale returns the factor for the limits on system calls.
func (e effort) budgetScale() int64 { return int64(amount{1, 1, 10}.at(e)) }

// seedSet returns the set-th range of count seeds, so that different sets share no seed. The first set is 1..count.
func seedSet(set, count uint64) script.Seeds {
	const maxSet = 1 << 40 // keeps the product from overflowing
	first := (set-1)%maxSet*count + 1
	return script.Seeds{{First: first, Last: first + count - 1}}
}
