package formats

import (
	"fmt"
	"slices"

	"raftsim/checker"
)

// A file can leave its meaning open. If the reader can build the other reading too, it checks both, and the verdict
// names the choice when they disagree. If it cannot, as for a field that it does not know, the verdict names the
// assumption whenever it could matter.

// alternative is a reading of a file that differs from the checked one in one choice.
type alternative struct {
	// choice states the choice of the checked reading.
	choice  string
	history *History
}

// premise is an assumption that no alternative tests.
type premise struct {
	text string
	when scope
}

// scope says which verdicts depend on a premise.
type scope uint8

const (
	always scope = iota
	// onViolation suits data that is left out. A pass has a note that the data was not checked.
	onViolation
)

func (h *History) assume(when scope, format string, args ...any) {
	h.premises = append(h.premises, premise{fmt.Sprintf(format, args...), when})
}

// checkAlternative checks another reading, with the caller's initial value if there is one.
func (h *History) checkAlternative(other *History, budget int) checker.Outcome {
	other.Initial = h.Initial
	return other.Check(budget)
}

// openChoices describes the alternatives and premises on which an outcome depends.
func (h *History) openChoices(out checker.Outcome, budget int) (choices []string) {
	for _, a := range h.alternatives {
		other := h.checkAlternative(a.history, budget)
		if other.String() != out.String() { // a violation in both readings may be a different one
			choices = append(choices, a.choice+"; otherwise "+other.String())
		}
	}
	for _, p := range h.premises {
		if p.when == always || out.Verdict == checker.VerdictNotLinearizable {
			choices = append(choices, p.text)
		}
	}
	return choices
}

// Ambiguity takes the outcome of [History.Check], and returns an error if it is a violation only because the values of
// lock operations were ignored. Such values name the lock in some tests and its owner in others, and the file does not
// say which. [Options].LockValue decides it.
func (h *History) Ambiguity(out checker.Outcome, budget int) error {
	if h.namedLocks == nil || out.Verdict != checker.VerdictNotLinearizable {
		return nil
	}
	named := h.checkAlternative(h.namedLocks, budget)
	if named.Verdict == checker.VerdictNotLinearizable {
		return nil
	}
	return fmt.Errorf("the verdict depends on what the :value of a lock operation means\n"+
		"if it names the lock, pass --lock-value %s: %v\n"+
		"if all operations use one lock, pass --lock-value %s: %v", LockValueName, named, LockValueIgnore, out)
}

// ignoredData counts the parts of events that the reader leaves out.
type ignoredData []ignoredPart

type ignoredPart struct {
	// what is a noun phrase, such as "the field :version".
	what             string
	count, firstLine int
}

// maxIgnoredParts bounds the parts that are named. Any further ones are counted together.
const maxIgnoredParts = 8

func (d *ignoredData) add(what string, line int) {
	i := slices.IndexFunc(*d, func(p ignoredPart) bool { return p.what == what })
	if i < 0 {
		i = min(len(*d), maxIgnoredParts)
	}
	if i == len(*d) {
		if i == maxIgnoredParts {
			what = "other data"
		}
		*d = append(*d, ignoredPart{what: what, firstLine: line})
	}
	(*d)[i].count++
}

func (d ignoredData) report(h *History) {
	for _, p := range d {
		h.note(p.count, "event", fmt.Sprintf("with %s, which was not checked, first line %d", p.what, p.firstLine))
		h.assume(onViolation, "%s (line %d) does not change what an operation means", p.what, p.firstLine)
	}
}
