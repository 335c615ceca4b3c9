// Package variant validates and describes the declaration of a Raft that departs from the paper.
package variant

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/internal/util/phrase"
	"raftsim/raft/raftdef"
)

// Budgets is the waiver of the built-in scenarios' counts of messages and bytes.
const Budgets = "budgets"

// Expectations, followed by the name of a built-in scenario, waives its expected leaders, counts and deadlines.
const Expectations = "expect/"

// Waives reports whether a variant, which may be nil, waives a clause.
func Waives(v *raftdef.Variant, check, code string) bool {
	return v != nil && slices.Contains(v.Waive, check+"/"+code)
}

// OrNil returns v, or nil if it declares nothing.
func OrNil(v *raftdef.Variant) *raftdef.Variant {
	if v.Name == "" && v.Quorums == nil && v.Timers == nil &&
		len(v.Knobs)+len(v.Counters)+len(v.CommitMessages)+len(v.Waive) == 0 {
		return nil
	}
	return v
}

// Validate returns the first mistake in a declaration. The quorums depend on the knobs, so each run checks its own.
func Validate(v *raftdef.Variant) error {
	if v.Name == "" {
		return errors.New("it has no Name; give it one for the results")
	}
	var knobs []string
	for _, k := range v.Knobs {
		if !HasChoice(k) {
			return fmt.Errorf("the knob %s has the Values %q; list two or more distinct ones, the default first",
				k.Name, k.Values)
		}
		knobs = append(knobs, k.Name)
	}
	for _, kind := range v.CommitMessages {
		if !kind.Valid() {
			return fmt.Errorf("CommitMessages lists %v; use the Msg constants of package raftdef", kind)
		}
	}
	for _, clause := range v.Waive {
		if err := validateWaiver(clause); err != nil {
			return err
		}
	}
	return errors.Join(validateNames("knob", knobs), validateNames("counter", v.Counters))
}

// HasChoice reports whether a knob has several values, all distinct.
func HasChoice(k raftdef.Knob) bool {
	return len(k.Values) > 1 && len(slices.Compact(slices.Sorted(slices.Values(k.Values)))) == len(k.Values)
}

func validateNames(kind string, names []string) error {
	for i, name := range names {
		if !script.IsKnobName(name) {
			return fmt.Errorf("%q is not the name of a %s; use lowercase letters and underscores", name, kind)
		}
		if slices.Contains(names[:i], name) {
			return fmt.Errorf("the %s %s is declared twice; remove one", kind, name)
		}
	}
	return nil
}

func validateWaiver(clause string) error {
	switch check, code, _ := strings.Cut(clause, "/"); {
	case clause == Budgets, check+"/" == Expectations && code != "":
	case !slices.Contains(failure.WaivableChecks, check) && !failure.Waivable(check, code):
		return fmt.Errorf("it cannot waive %q; Waive takes %s, %sSCENARIO, and clauses of %s",
			clause, Budgets, Expectations, phrase.And(failure.WaivableChecks))
	case failure.Lookup(check, code) == nil:
		return fmt.Errorf("it waives %q, which is not one clause; write check/code, as the failure names it", clause)
	case !failure.Waivable(check, code):
		return fmt.Errorf("it cannot waive %q, without which lost data or stale reads would pass; fix that failure",
			clause)
	}
	return nil
}

// Describe returns a variant's name and its departures, or "" for nil.
func Describe(v *raftdef.Variant) string {
	if v == nil {
		return ""
	}
	var parts, messages, knobs []string
	if v.Quorums != nil {
		parts = append(parts, "own quorum sizes")
	}
	if v.Timers != nil {
		parts = append(parts, "own timer ranges")
	}
	for _, kind := range v.CommitMessages {
		messages = append(messages, kind.String())
	}
	for _, k := range v.Knobs {
		knobs = append(knobs, k.Name)
	}
	list := func(label string, names []string) {
		if len(names) > 0 {
			parts = append(parts, label+phrase.And(names))
		}
	}
	list("commits on ", messages)
	list("waives ", v.Waive)
	list("knobs: ", knobs)
	if parts == nil {
		return v.Name
	}
	return v.Name + " (" + strings.Join(parts, "; ") + ")"
}
