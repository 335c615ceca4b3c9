package direct

import (
	"cmp"
	"slices"
	"strings"

	"raftsim/internal/model/statemachine"
	"raftsim/internal/util/lists"
)

// This file edits the decimal numbers in encoded commands. It uses only numbers that the generator or the machine has
// produced, so that a shrunk trial stays within the commands that clients send.

// numbered is a text split at its numbers, which have the odd indexes.
type numbered []string

func split(text string) (parts numbered) {
	from := 0
	for i := range len(text) {
		if digit := '0' <= text[i] && text[i] <= '9'; digit != (len(parts)%2 == 1) {
			parts, from = append(parts, text[from:i]), i
		}
	}
	return append(parts, text[from:])
}

// label returns the last word before a number, such as its field's name.
func (n numbered) label(i int) string {
	other := func(r rune) bool { return (r < 'a' || r > 'z') && (r < 'A' || r > 'Z') }
	text := strings.TrimRightFunc(n[i-1], other)
	return text[strings.LastIndexFunc(text, other)+1:]
}

// sameShape reports whether two texts differ only in their numbers.
func (n numbered) sameShape(other numbered) bool {
	for i := 0; i < len(n) && len(n) == len(other); i += 2 {
		if n[i] != other[i] {
			return false
		}
	}
	return len(n) == len(other)
}

// lowered returns variants of a command in which one number is lower, and comes from a command of the same shape.
func lowered(command string, others []string) (variants []string) {
	const perNumber = 3
	byValue := func(a, b string) int { return cmp.Or(len(a)-len(b), strings.Compare(a, b)) }
	parts := split(command)
	lower := make([][]string, len(parts))
	for _, text := range others {
		other := split(text)
		if !parts.sameShape(other) {
			continue
		}
		for i := 1; i < len(parts); i += 2 {
			if byValue(other[i], parts[i]) < 0 {
				lower[i] = append(lower[i], other[i])
			}
		}
	}
	for i, numbers := range lower {
		slices.SortFunc(numbers, byValue)
		numbers = slices.Compact(numbers)
		for _, number := range numbers[:min(len(numbers), perNumber)] {
			variants = append(variants, strings.Join(parts[:i], "")+number+strings.Join(parts[i+1:], ""))
		}
	}
	return variants
}

// renumberings returns variants of steps whose results are out of date. Without an earlier command, a machine hands
// out other IDs, tokens or versions, which later commands must quote. Each variant assumes that one field does so.
func (t *Tester) renumberings(steps []step) (variants [][]step) {
	const mostLabels = 6
	_, labels := t.renumber(steps, nil)
	for i := range min(len(labels), mostLabels) {
		variant, _ := t.renumber(steps, labels[i:i+1])
		variants = append(variants, variant)
	}
	if len(labels) > 1 {
		variant, _ := t.renumber(steps, labels)
		variants = append(variants, variant)
	}
	return variants
}

// renumber applies the commands to a new machine. If a number in a result has changed, it makes the same change in
// later commands, under the given labels. It also returns all labels under which such a number occurs.
func (t *Tester) renumber(steps []step, labels []string) (renumbered []step, candidates []string) {
	renumbered = slices.Clone(steps)
	changed := map[string]string{}
	var m *statemachine.Machine
	t.using(func() { // if it fails, so does the trial
		m = new(t.Spec.New())
		for k, s := range steps {
			parts := split(s.Command)
			for i := 1; i < len(parts); i += 2 {
				if number, ok := changed[parts[i]]; ok {
					candidates = lists.AppendNew(candidates, parts.label(i))
					if slices.Contains(labels, parts.label(i)) {
						parts[i] = number
					}
				}
			}
			renumbered[k].Command = strings.Join(parts, "")
			if s.Op == statemachine.Apply || s.Op == statemachine.Miss {
				noteChanges(changed, split(s.Result), split(t.apply(m, renumbered[k].Command)))
			}
		}
	}, &m)
	return renumbered, candidates
}

func noteChanges(changed map[string]string, before, after numbered) {
	if !before.sameShape(after) {
		return
	}
	for i := 1; i < len(before); i += 2 {
		if before[i] != after[i] {
			changed[before[i]] = after[i]
		}
	}
}
