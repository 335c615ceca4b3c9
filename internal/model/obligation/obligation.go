// Package obligation records what a test set out to show, and what became of each item.
//
// A [Plan] is listed before a run, and only grows. Every obligation starts as [NotShown], so code that is skipped or
// returns early leaves a gap instead of a pass. A [Tally] merges the plans of many runs, and [Decide] turns the result
// into the outcome of a command.
package obligation

import (
	"cmp"
	"fmt"
	"slices"
)

// State is what a test has established of an obligation.
type State string

const (
	// NotShown needs no evidence, and is the zero value.
	NotShown State = ""
	// Shown means that the check was made, or that the event occurred.
	Shown State = "shown"
	// Failed means that a check found a violation.
	Failed State = "failed"
	// NotApplicable needs evidence about the subject or the run, or the user's waiver.
	NotApplicable State = "not applicable"
)

// String returns the label of the state in printed results.
func (s State) String() string { return cmp.Or(string(s), "not tested") }

// Recorded returns the released name of the state in JSON.
func (s State) Recorded() string { return cmp.Or(string(s), "not shown") }

// Kind says which part of a test an obligation stands for.
type Kind string

const (
	// Check is a property that is checked throughout a run, and Part is a part of one.
	Check Kind = "check"
	Part  Kind = "part"
	// Expectation is an item of `expect`, and Sometimes is a state that one lists.
	Expectation Kind = "expectation"
	Sometimes   Kind = "sometimes"
	// Goal is a limit that a share of the seeds must meet.
	Goal Kind = "goal"
	// Measurement is a count or a deadline of a built-in file that another Raft has missed. Its reason has the value.
	Measurement Kind = "measurement"
	// Effect is an event that the scenario is written to cause: a timeline entry, a network fault, a load, or the event
	// that an expectation measures.
	Effect Kind = "effect"
	// Step is a timeline entry of the user's file, which some run must carry out. It need not have an effect.
	Step Kind = "step"
	// Case, Rule and Activity are the generated tests. A rule has situations, and an activity has probes.
	Case      Kind = "case"
	Rule      Kind = "rule"
	Situation Kind = "situation"
	Activity  Kind = "activity"
	// Probe is a means of observation: the decoder, the audit, or a step that makes the nodes show their state.
	Probe Kind = "probe"
	// Unused is a part of the user's file that a generator leaves out by design.
	Unused Kind = "unused"
	// Exemption is a named limit of a check.
	Exemption Kind = "exemption"
	// Command is a demand on all runs of a command together.
	Command Kind = "command"
	// Campaign is the demand that a fuzz campaign and its shards are complete. Resuming them can meet it.
	Campaign Kind = "campaign"
)

// Need says how often an obligation must be met for a pass. An optional one that is not met is listed as a gap.
type Need uint8

const (
	Optional Need = iota
	// Once is met by any run of the scenario, and Always only by every run.
	Once
	Always
)

// Key identifies an obligation across the runs of a scenario.
type Key struct {
	Kind Kind   `json:"kind"`
	Name string `json:"name"`
	// Detail, if set, narrows the name, and follows it without a separator.
	Detail string `json:"detail,omitempty"`
	// Line is the line in the scenario, if any. Round counts the repetitions of a timeline entry from 0.
	Line  int `json:"line,omitempty"`
	Round int `json:"round,omitempty"`
}

// Title names the obligation. rounds follows the line, as in ", round 2".
func (k Key) Title(rounds string) string {
	if k.Line == 0 {
		return k.Name + k.Detail
	}
	return fmt.Sprintf("line %d%s: %s%s", k.Line, rounds, k.Name, k.Detail)
}

// Obligation is one thing that a test is to show.
type Obligation struct {
	Key
	// Check is the name under which the released results list the obligation as checked or not, or "".
	Check string `json:"check,omitempty"`
	State State  `json:"state,omitempty"`
	// Need is what a pass requires. Asked is what the scenario's text asks for; see [Plan.RequireAsked].
	Need  Need `json:"need,omitempty"`
	Asked Need `json:"asked,omitempty"`
	// Waived is set if the subject's description has waived the check.
	Waived bool `json:"waived,omitempty"`
	// Declared is set if the user has left out what the obligation needs, so that its gap is a pass. Guessed is set if
	// raftsim has left that out, because of a behavior that may be a bug.
	Declared bool `json:"declared,omitempty"`
	Guessed  bool `json:"guessed,omitempty"`
	// Ended marks the rest of a check, which a failure has left unchecked.
	Ended bool `json:"ended,omitempty"`
	// LacksMethod is set if an action needed a method that the subject's core does not have.
	LacksMethod bool `json:"lacks_method,omitempty"`
	// Incidental is set if the obligation exists only in the runs that miss it, so that no other run can show it.
	Incidental bool `json:"incidental,omitempty"`
	// Varies is set if this run lacks evidence that another seed may have. If one does, the gap does not count against
	// a pass.
	Varies bool `json:"varies,omitempty"`
	// Stall marks the measurement of a window without any commit.
	Stall bool `json:"stall,omitempty"`
	// OffBy is the difference between a measurement and its figure, in percent of the larger one, or 0 if unknown.
	OffBy uint64 `json:"off_by,omitempty"`
	// Reason says why the obligation is not shown or not applicable. Remedy, which may be empty, says what to change.
	Reason string `json:"reason,omitempty"`
	Remedy string `json:"remedy,omitempty"`
}

// Describe returns the title and the reason.
func (o *Obligation) Describe() string {
	round := ""
	if o.Round > 0 {
		round = fmt.Sprintf(", round %d", o.Round+1)
	}
	return o.Title(round) + ": " + o.Reason
}

// Show records evidence. It does not undo [Obligation.Miss], because the evidence then covers only a part.
func (o *Obligation) Show() {
	if o.State == NotShown && o.Reason == "" {
		o.State = Shown
	}
}

// Miss records why the obligation is not shown, or not wholly. The first reason stays.
func (o *Obligation) Miss(reason, remedy string) {
	if o.State != Failed && o.Reason == "" {
		o.State, o.Reason, o.Remedy = NotShown, reason, remedy
	}
}

// Exempt records the evidence or the waiver by which an obligation without an outcome does not apply.
func (o *Obligation) Exempt(evidence string) {
	if o.State == NotShown && o.Reason == "" {
		o.State, o.Reason = NotApplicable, evidence
	}
}

// Fail records a violation.
func (o *Obligation) Fail() { o.State, o.Reason, o.Remedy = Failed, "", "" }

// IsGap reports whether the obligation is not shown for a known reason. A run that a failure ends early leaves others
// without one.
func (o *Obligation) IsGap() bool { return o.State == NotShown && o.Reason != "" }

// Plan lists the obligations of a run or a command. Nothing removes one.
type Plan []Obligation

// ID is the position of an obligation in its plan.
type ID int

// Add appends an obligation.
func (p *Plan) Add(o Obligation) ID {
	*p = append(*p, o)
	return ID(len(*p) - 1)
}

// Of returns the first obligation with a kind and a name, and adds it if there is none. The pointer is valid until the
// plan grows.
func (p *Plan) Of(kind Kind, name string) *Obligation {
	if o := p.Find(kind, name); o != nil {
		return o
	}
	id := p.Add(Obligation{Key: Key{Kind: kind, Name: name}})
	return &(*p)[id]
}

// Find returns the first obligation with a kind, a name and no detail, or nil.
func (p Plan) Find(kind Kind, name string) *Obligation {
	for i := range p {
		if o := &p[i]; o.Kind == kind && o.Name == name && o.Detail == "" {
			return o
		}
	}
	return nil
}

// RequireAsked makes a pass require what the scenario asks for. It is for a user's scenario; a built-in or generated
// one serves every subject, and asks for more than some can show.
func (p Plan) RequireAsked() {
	for i := range p {
		p[i].Need = max(p[i].Need, p[i].Asked)
	}
}

// Unmet returns the obligations with at least some need that are not shown.
func (p Plan) Unmet(least Need) (unmet Plan) {
	for i := range p {
		if o := &p[i]; o.State == NotShown && o.Need >= max(least, Once) {
			unmet = append(unmet, *o)
		}
	}
	return unmet
}

// WithoutSteps returns a copy of the plan that lacks the obligations of the kind [Step].
func (p Plan) WithoutSteps() Plan {
	return slices.DeleteFunc(slices.Clone(p), func(o Obligation) bool { return o.Kind == Step })
}

// Has reports whether some obligation satisfies a condition.
func (p Plan) Has(condition func(Obligation) bool) bool { return slices.ContainsFunc(p, condition) }
