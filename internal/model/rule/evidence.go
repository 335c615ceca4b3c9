package rule

import (
	"fmt"
	"slices"
	"strings"
)

// Situation counts one kind of situation in which a rule mattered.
type Situation struct {
	// What is a noun phrase, in which "(s)" stands for the plural ending.
	What  string
	Count int
}

// Evidence is what one or more runs have shown of a rule.
type Evidence struct {
	// Rule is the rule's name.
	Rule string
	// Situations lists the situations that occurred, and in which a breach would have been seen.
	Situations []Situation
	// Checkable is false if the subject cannot be tested for the rule.
	Checkable bool
	// Reason says why there was no situation. Remedy, which may be empty, says what to change.
	Reason, Remedy string
}

// Saw adds to the count of a situation.
func (e *Evidence) Saw(what string, count int) {
	switch i := slices.IndexFunc(e.Situations, func(s Situation) bool { return s.What == what }); {
	case count <= 0:
	case i >= 0:
		e.Situations[i].Count += count
	default:
		e.Situations = append(e.Situations, Situation{what, count})
	}
}

// Add merges the evidence of another run.
func (e *Evidence) Add(other *Evidence) {
	for _, s := range other.Situations {
		e.Saw(s.What, s.Count)
	}
	e.Checkable = e.Checkable || other.Checkable
	if e.Reason == "" {
		e.Reason, e.Remedy = other.Reason, other.Remedy
	}
}

// Total returns the number of situations.
func (e *Evidence) Total() (total int) {
	for _, s := range e.Situations {
		total += s.Count
	}
	return total
}

// The outcomes of a rule that no run has broken.
const (
	Held         = "held"
	NotProvoked  = "not provoked"
	NotCheckable = "not checkable"
)

// Outcome returns [Held], [NotProvoked] or [NotCheckable].
func (e *Evidence) Outcome() string {
	switch {
	case e.Total() > 0:
		return Held
	case e.Checkable:
		return NotProvoked
	}
	return NotCheckable
}

// String lists the situations, or gives the reason why there was none.
func (e *Evidence) String() string {
	if e.Total() == 0 {
		return e.Reason
	}
	var parts []string
	for _, s := range e.Situations {
		ending := "s"
		if s.Count == 1 {
			ending = ""
		}
		parts = append(parts, fmt.Sprintf("%d %s", s.Count, strings.ReplaceAll(s.What, "(s)", ending)))
	}
	return strings.Join(parts, ", ")
}
