package assertion

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"raftsim/internal/util/printable"
)

// maxListed bounds the assertions of a campaign. Only messages that contain values get that far.
const maxListed = 4 * maxDistinct

// Tally counts the runs in which an assertion had each outcome.
type Tally struct {
	Message  string `json:"message"`
	Type     Type   `json:"type"`
	Location string `json:"location,omitempty"`
	// Reached counts the runs that evaluated it, True those in which its condition held at least once, and Failed those
	// that violated it.
	Reached uint64 `json:"reached,omitzero"`
	True    uint64 `json:"true,omitzero"`
	Failed  uint64 `json:"failed,omitzero"`
}

// key includes the type, because programs use one message for an Always and the Unreachable in its error path.
type key struct {
	message string
	kind    Type
}

func (t *Tally) key() key { return key{t.Message, t.Type} }

func (k key) compare(other key) int {
	return cmp.Or(cmp.Compare(k.message, other.message), cmp.Compare(k.kind, other.kind))
}

func sorted(tallies map[key]*Tally) (list []Tally) {
	// determinism: compare orders all keys
	for _, k := range slices.SortedFunc(maps.Keys(tallies), key.compare) {
		list = append(list, *tallies[k])
	}
	return list
}

// Status is the outcome of an assertion over all runs.
type Status string

// The statuses.
const (
	Failed       Status = "failed"
	NeverTrue    Status = "never true"
	NeverReached Status = "never reached"
	Held         Status = "held"
)

// Status classifies the counts.
func (t *Tally) Status() Status {
	switch {
	case t.Failed > 0:
		return Failed
	case t.True > 0 || t.Type == Unreachable:
		return Held
	case t.Reached > 0:
		return NeverTrue
	}
	return NeverReached
}

// Summary holds the outcomes of one run or of many.
type Summary struct {
	// Tallies are sorted by message and type.
	Tallies []Tally `json:"tallies,omitempty"`
	// Workloads counts the runs that started a workload command, and Silent those of them that evaluated no assertion.
	Workloads uint64 `json:"workloads,omitzero"`
	Silent    uint64 `json:"silent,omitzero"`
	// Truncated reports that Tallies lacks some assertions.
	Truncated bool `json:"truncated,omitzero"`
}

// IsZero reports whether there was neither an assertion nor a workload.
func (s Summary) IsZero() bool { return len(s.Tallies) == 0 && s.Workloads == 0 }

func (s *Summary) find(t *Tally) (int, bool) {
	return slices.BinarySearchFunc(s.Tallies, t.key(), func(t Tally, k key) int { return t.key().compare(k) })
}

// Add adds the outcomes of other runs.
func (s *Summary) Add(other Summary) {
	s.Workloads += other.Workloads
	s.Silent += other.Silent
	s.Truncated = s.Truncated || other.Truncated
	for _, t := range other.Tallies {
		switch i, found := s.find(&t); {
		case found:
			s.Tallies[i].Reached += t.Reached
			s.Tallies[i].True += t.True
			s.Tallies[i].Failed += t.Failed
		case len(s.Tallies) < maxListed:
			s.Tallies = slices.Insert(s.Tallies, i, t)
		default:
			s.Truncated = true
		}
	}
}

// News returns the part of other that would change s. It omits the declarations that s already has.
func (s *Summary) News(other Summary) Summary {
	other.Tallies = slices.DeleteFunc(slices.Clone(other.Tallies), func(t Tally) bool {
		_, found := s.find(&t)
		return found && t.Reached == 0
	})
	return other
}

// Evaluated reports whether a program has evaluated an assertion.
func (s *Summary) Evaluated() bool {
	return slices.ContainsFunc(s.Tallies, func(t Tally) bool { return t.Type != Command && t.Reached > 0 })
}

// Lines lists every assertion and command, the worst status first. It returns nil if there are none.
func (s *Summary) Lines() []string {
	var commands, assertions []Tally
	for _, t := range s.Tallies {
		if t.Type == Command {
			commands = append(commands, t)
		} else {
			assertions = append(assertions, t)
		}
	}
	lines := slices.Concat(list("workload commands", commands), list("assertions", assertions))
	if s.Truncated {
		lines = append(lines, fmt.Sprintf("  only %d are listed; put values in details, not in messages", maxListed))
	}
	const silent = "the workload evaluated no assertion%s, so only the exit codes of its commands were checked"
	switch {
	case s.Silent == 0:
	case s.Silent == s.Workloads:
		lines = append(lines, "warning: "+fmt.Sprintf(silent, ""))
	default:
		lines = append(lines, fmt.Sprintf(silent, fmt.Sprintf(" in %d of %d runs", s.Silent, s.Workloads)))
	}
	return lines
}

func list(title string, tallies []Tally) []string {
	if len(tallies) == 0 {
		return nil
	}
	lines, separator := []string{title}, ": "
	for _, status := range []Status{Failed, NeverTrue, NeverReached, Held} {
		before := len(lines)
		for _, t := range tallies {
			if t.Status() == status {
				lines = append(lines, printable.Line(fmt.Sprintf("  %-13s  %s", t.label(), t.describe())))
			}
		}
		if n := len(lines) - before; n > 0 {
			lines[0] += fmt.Sprintf("%s%d %s", separator, n, tallies[0].labelOf(status))
			separator = ", "
		}
	}
	return lines
}

func (t *Tally) label() string { return t.labelOf(t.Status()) }

func (t *Tally) labelOf(status Status) string {
	if t.Type != Command {
		return string(status)
	}
	return map[Status]string{
		Failed: "failed", NeverTrue: "always killed", NeverReached: "never ran", Held: "succeeded",
	}[status]
}

func (t *Tally) describe() string {
	text := t.Message
	if t.Type != Command {
		text = fmt.Sprintf("%s %q", t.Type, t.Message)
	}
	if t.Location != "" {
		text += " (" + t.Location + ")"
	}
	runs := fmt.Sprintf("%d runs", t.Reached)
	if t.Reached == 1 {
		runs = "1 run"
	}
	switch {
	case t.Reached == 0:
		return text
	case t.Failed > 0 && t.Failed < t.Reached:
		return fmt.Sprintf("%s, in %d of %s", text, t.Failed, runs)
	case t.Failed == 0 && 0 < t.True && t.True < t.Reached:
		return fmt.Sprintf("%s, in %d of %s", text, t.True, runs)
	}
	return text + ", in " + runs
}
