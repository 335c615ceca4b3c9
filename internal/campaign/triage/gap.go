package triage

import (
	"fmt"
	"slices"

	"raftsim/internal/model/obligation"
	"raftsim/internal/util/cmdline"
)

// Gap is something that the runs have not tested, or a named limit of a check. Every output renders one list of gaps,
// and shows each of them unless a [HidingRule] applies.
type Gap struct {
	Kind GapKind `json:"kind"`
	// Scenario is "" if the gap concerns all runs together.
	Scenario string `json:"test,omitempty"`
	Name     string `json:"name"`
	// Reason and Remedy may be empty.
	Reason string `json:"reason,omitempty"`
	Remedy string `json:"remedy,omitempty"`
	// Missed of Runs had the gap. Both are 0 if it belongs to no single run.
	Missed   uint64     `json:"missed,omitempty"`
	Runs     uint64     `json:"runs,omitempty"`
	HiddenBy HidingRule `json:"hidden_by,omitempty"`
	// Failed is set for a step whose Runs are those that did not pass.
	Failed bool `json:"failed,omitempty"`

	// State is NotApplicable for a check or a situation that was waived or ruled out.
	State obligation.State `json:"-"`
	// Action is set if that action has needed a method that the subject's core lacks.
	Action string `json:"-"`
	Brief  Brief  `json:"-"`
}

// Brief is the wording of a gap in a short result. Gaps that differ only in What and Part share a line there.
type Brief struct {
	What, Why, Remedy string
	// Command may close the gap.
	Command cmdline.Command
	// Part replaces an empty Why if the gap has a line of its own.
	Part string
}

// GapKind says what a gap is about.
type GapKind string

const (
	// TestGap is a case, rule, activity or stage, and AreaGap a part of Raft that spans several tests.
	TestGap GapKind = "test"
	AreaGap GapKind = "area"
	// StepGap is a part of a scenario, and StateGap a state that it lists under `sometimes`.
	StepGap  GapKind = "step"
	StateGap GapKind = "state"
	CheckGap GapKind = "check"
	// MeasurementGap is a figure of a built-in file that another Raft has missed.
	MeasurementGap GapKind = "measurement"
	// ExemptionGap is a [failure.Caveat].
	ExemptionGap GapKind = "exemption"
	// OmissionGap is a fault or an operation that no run has had, and CodeGap a function that none has called.
	OmissionGap GapKind = "omission"
	CodeGap     GapKind = "code"
)

// NewGap returns a gap with the same wording in every output.
func NewGap(kind GapKind, name, reason, remedy string) Gap {
	return Gap{
		Kind: kind, Name: name, Reason: reason, Remedy: remedy, Brief: Brief{What: name, Why: reason, Remedy: remedy},
	}
}

// String describes the gap in full, without its scenario.
func (g Gap) String() string {
	label := g.State.String()
	switch {
	case g.Kind == StateGap:
		return g.Reason
	case g.Kind == MeasurementGap:
		return "measured: " + g.Reason
	case g.Kind == ExemptionGap:
		return g.describeExemption()
	case g.Failed:
		label += g.inFailedRuns()
	case g.Kind == StepGap && g.Missed < g.Runs:
		label += fmt.Sprintf(" in %d of the %d runs that passed", g.Missed, g.Runs)
	case g.Kind == StepGap && g.Runs > 1:
		label += fmt.Sprintf(" in any of the %d runs that passed", g.Runs)
	case g.Missed < g.Runs:
		label += fmt.Sprintf(" in %d of %d runs", g.Missed, g.Runs)
	}
	if g.Reason == "" {
		return label + ": " + withStep(g.Name, g.Remedy)
	}
	return label + ": " + g.Name + ": " + withStep(g.Reason, g.Remedy)
}

func (g Gap) describeExemption() string {
	text := fmt.Sprintf("%d of %d runs %s (%s)", g.Missed, g.Runs, g.Reason, g.Name)
	if g.Runs == 1 {
		text = fmt.Sprintf("this run %s (%s)", g.Reason, g.Name)
	}
	if g.Remedy != "" {
		text += ": " + g.Remedy
	}
	return text
}

// counted returns the gap with the number of runs that had it.
func (g Gap) counted(missed, runs uint64) Gap {
	g.Missed, g.Runs = missed, runs
	if missed < runs {
		g.Brief.What += fmt.Sprintf(" in %d of %d runs", missed, runs)
	}
	return g
}

// Gaps is a list of gaps, the most important first.
type Gaps []Gap

// Where returns the gaps that satisfy a condition.
func (all Gaps) Where(keep func(Gap) bool) Gaps {
	return slices.DeleteFunc(slices.Clone(all), func(g Gap) bool { return !keep(g) })
}

// Of returns the gaps of some kinds.
func (all Gaps) Of(kinds ...GapKind) Gaps {
	return all.Where(func(g Gap) bool { return slices.Contains(kinds, g.Kind) })
}

// In returns the gaps that no rule hides from a view.
func (all Gaps) In(v View) Gaps {
	return all.Where(func(g Gap) bool { return g.HiddenBy.firstView() <= v })
}

// Lines describes each gap in full.
func (all Gaps) Lines() (lines []string) {
	for _, g := range all {
		lines = append(lines, g.String())
	}
	return lines
}

// Gaps lists everything that some run has not shown.
func (a *Account) Gaps() Gaps {
	return slices.Concat(a.CounterGaps(), a.StepGaps(nil), a.CheckGaps(), a.ExemptionGaps())
}
