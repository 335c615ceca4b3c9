package rule

import (
	"cmp"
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

// Requirement is a situation without which a rule does not count as held.
type Requirement struct {
	// What is the [Situation].What that meets it.
	What string
	// Reason says why the situation did not arise. Remedy, which may be empty, says what to change.
	Reason, Remedy string
	// Futile is set if no seed can bring the situation about, although the subject can have the bug that it shows.
	Futile bool
	// Moot is set if the subject cannot have that bug, so that the situation is not required of it. Reason is then the
	// evidence for that.
	Moot bool
	// Varied is set if Reason comes from a run with other knobs than the defaults.
	Varied bool `json:",omitempty"`
	// NeedsShape is set if only the run's odd node makes the situation possible.
	NeedsShape bool `json:",omitempty"`
	// Tried is set once a trial for the situation has begun, and Skipped if the run was over when one was due.
	Tried, Skipped bool
	// Arose is set if the situation occurred in any trial, even if a failure kept it from counting.
	Arose bool
}

// Evidence is what one or more runs have shown of a rule.
type Evidence struct {
	// Rule is the rule's name.
	Rule string
	// Situations lists the situations that occurred, and in which a breach would have been seen.
	Situations []Situation
	// Required lists the situations that the rule requires, whether or not they occurred.
	Required []Requirement
	// EndedInTrial is set if a single run ended within a trial that names its situations.
	EndedInTrial bool
	// Checkable is false if the subject cannot be tested for the rule.
	Checkable bool
	// Reason says why there was no situation. Remedy, which may be empty, says what to change.
	Reason, Remedy string
	// Warning describes a departure from the paper that mature libraries share. The rule then does not count as held.
	Warning string
	// Exemptions names the caveats that have kept situations of a single run from counting.
	Exemptions []string
	// NoSnapshot is the reason that the run has given for the situations that lack a snapshot, or "".
	NoSnapshot string
	// BrokenWaiver is a waived clause that one of the runs has broken, or "".
	BrokenWaiver string `json:",omitempty"`
}

// Withdraw discards all situations once a run has broken a waived clause, which may be "" for none. That may have been
// a breach of the rule, so no other run makes up for it.
func (e *Evidence) Withdraw(clause string) {
	e.BrokenWaiver = cmp.Or(e.BrokenWaiver, clause)
	if e.BrokenWaiver != "" {
		e.Situations, e.Checkable = nil, false
		e.Disregard("the variant waives " + e.BrokenWaiver + ", which a run has broken")
	}
}

// ExplainNoSnapshot replaces that reason by one that covers more than this run.
func (e *Evidence) ExplainNoSnapshot(reason string) {
	if e.NoSnapshot == "" || reason == "" {
		return
	}
	if e.Reason == e.NoSnapshot {
		e.Reason = reason
	}
	for i := range e.Required {
		if r := &e.Required[i]; r.Reason == e.NoSnapshot {
			r.Reason = reason
		}
	}
	e.NoSnapshot = reason
}

// Disregard replaces the reasons for all missing situations, when a run has lost the means to see them.
func (e *Evidence) Disregard(reason string) {
	e.NoSnapshot, e.Warning = "", ""
	if e.Reason != "" || e.Total() == 0 {
		e.Reason, e.Remedy = reason, ""
	}
	for i := range e.Required {
		if r := &e.Required[i]; e.Count(r.What) == 0 {
			r.Reason, r.Remedy, r.Futile, r.Moot = reason, "", true, false
		}
	}
}

// SituationName names a rule's situation in a plan.
func SituationName(rule, what string) string { return "rule " + rule + ": " + inflect(what, 1) }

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

// Count returns how often a situation occurred.
func (e *Evidence) Count(what string) int {
	if i := slices.IndexFunc(e.Situations, func(s Situation) bool { return s.What == what }); i >= 0 {
		return e.Situations[i].Count
	}
	return 0
}

// Require finds or adds a requirement. The pointer is valid until the next one is added.
func (e *Evidence) Require(what string) *Requirement {
	i := slices.IndexFunc(e.Required, func(r Requirement) bool { return r.What == what })
	if i < 0 {
		i, e.Required = len(e.Required), append(e.Required, Requirement{What: what})
	}
	return &e.Required[i]
}

// Missing returns the required situations that did not occur.
func (e *Evidence) Missing() []Requirement {
	return slices.DeleteFunc(slices.Clone(e.Required), func(r Requirement) bool { return r.Moot || e.Count(r.What) > 0 })
}

// Progress returns how many of the required situations occurred, and how many are required.
func (e *Evidence) Progress() (met, required int) {
	for _, r := range e.Required {
		if e.Count(r.What) > 0 {
			met++
		}
	}
	return met, met + len(e.Missing())
}

// NeedsMoreSeeds reports whether another seed may bring about a situation that is still missing.
func (e *Evidence) NeedsMoreSeeds() bool {
	if len(e.Required) == 0 {
		return e.Checkable && e.Total() == 0
	}
	possible := func(r Requirement) bool { return !r.Futile }
	return e.Checkable && e.Warning == "" && slices.ContainsFunc(e.Missing(), possible)
}

// Add merges the evidence of another run.
func (e *Evidence) Add(other *Evidence) {
	for _, s := range other.Situations {
		e.Saw(s.What, s.Count)
	}
	for _, r := range other.Required {
		own := e.Require(r.What)
		// Evidence that a situation does not apply outweighs the runs in which it merely did not arise.
		outweighs := !own.Moot && (own.Reason == "" || r.Moot || r.Futile && !own.Futile)
		if own.Reason != "" && r.Reason != "" && own.Varied != r.Varied { // other knobs show nothing about the defaults
			outweighs = own.Varied
		}
		if outweighs {
			own.Reason, own.Remedy, own.Futile, own.Moot, own.Varied = r.Reason, r.Remedy, r.Futile, r.Moot, r.Varied
		}
	}
	e.Warning = cmp.Or(e.Warning, other.Warning)
	e.Checkable = e.Checkable || other.Checkable
	if e.Reason == "" {
		e.Reason, e.Remedy = other.Reason, other.Remedy
	}
	e.Withdraw(other.BrokenWaiver)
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
	Partly       = "partly"
	NotProvoked  = "not provoked"
	NotCheckable = "not checkable"
)

// Outcome returns [Held], [Partly], [NotProvoked] or [NotCheckable].
func (e *Evidence) Outcome() string {
	switch {
	case e.Total() > 0 && (len(e.Missing()) > 0 || e.Warning != ""):
		return Partly
	case e.Total() > 0:
		return Held
	case e.Checkable:
		return NotProvoked
	}
	return NotCheckable
}

// String says how many of the required situations occurred and why the others did not, or why there was none.
func (e *Evidence) String() string {
	met, required := e.Progress()
	if e.Warning != "" {
		return "warning: " + e.Warning
	}
	if e.Total() == 0 || required == 0 {
		return e.Counts()
	}
	text := fmt.Sprintf("%d of %d %s", met, required, inflect("situation(s)", required))
	for missing := e.Missing(); len(missing) > 0; {
		reason := missing[0].Reason
		var names []string
		missing = slices.DeleteFunc(missing, func(r Requirement) bool {
			if r.Reason == reason {
				names = append(names, "no "+inflect(r.What, 1))
			}
			return r.Reason == reason
		})
		if len(names) > 2 {
			names = []string{fmt.Sprintf("%s (and %d more)", names[0], len(names)-1)}
		}
		text += "; " + strings.Join(names, " and ")
		if reason != "" {
			text += ", because " + reason
		}
	}
	return text + e.describeMoot()
}

// describeMoot returns a clause with the evidence that some situations do not apply, or "".
func (e *Evidence) describeMoot() string {
	var reasons []string
	for _, r := range e.Required {
		if r.Moot && e.Count(r.What) == 0 {
			reasons = append(reasons, r.Reason)
		}
	}
	if len(reasons) == 0 {
		return ""
	}
	return fmt.Sprintf("; %d more cannot apply: %s", len(reasons), strings.Join(slices.Compact(reasons), "; "))
}

// Counts lists the situations with their counts, or gives the reason why there was none.
func (e *Evidence) Counts() string {
	if e.Total() == 0 {
		return e.Reason
	}
	var parts []string
	for _, s := range e.Situations {
		parts = append(parts, fmt.Sprintf("%d %s", s.Count, inflect(s.What, s.Count)))
	}
	return strings.Join(parts, ", ")
}

func inflect(phrase string, count int) string {
	if count == 1 {
		return strings.ReplaceAll(phrase, "(s)", "")
	}
	return strings.ReplaceAll(phrase, "(s)", "s")
}
