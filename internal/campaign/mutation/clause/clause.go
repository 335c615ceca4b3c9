// Package clause lists the clauses of the Raft paper's Figures 2 and 13. For each, it names bugs that break it in the
// built-in Raft and in the test Raft, and the rule whose test must catch them. `make clauses` runs that matrix.
package clause

import (
	"fmt"
	"slices"
)

// Setting is a set of the two extensions that let a correct node ignore a candidate.
type Setting uint8

// The extensions. Plain is the paper's algorithm.
const (
	Plain   Setting = 0
	PreVote Setting = 1
	// Loyal nodes ignore candidates while they hear from a leader (Raft dissertation §4.2.3).
	Loyal Setting = 2
)

// Settings returns all four settings.
func Settings() []Setting { return []Setting{Plain, PreVote, Loyal, PreVote | Loyal} }

// String returns a name that can be part of a test's.
func (s Setting) String() string { return [...]string{"plain", "prevote", "loyal", "prevote+loyal"}[s] }

// Clause is one statement of a figure.
type Clause struct {
	// Box is the part of the figure, and Name the variable, step or item within it.
	Box, Name string
	Breaches  []Breach
	// Harmless explains why a clause without breaches cannot be violated in a way that matters, or is "".
	Harmless string
}

// Breach is one way to break a clause.
type Breach struct {
	// Rule is the name of the rule that must fail.
	Rule string
	// Mutant is the path of a mutant below scenarios/mutants, without its extension. Bug is a switch of the test Raft.
	// One of them may be "".
	Mutant, Bug string
	// Unless lists the extensions with which the bug is harmless or its code is not reached. Because is the reason.
	Unless  Setting
	Because string
	// BugSurvives lists the extensions with which the rule is known not to catch Bug. The rule must then not hold.
	BugSurvives Setting
}

// Applies reports whether the breach must be caught in a setting.
func (b Breach) Applies(s Setting) bool { return b.Unless&s == 0 }

// String names the clause.
func (c Clause) String() string { return fmt.Sprintf("%s: %s", c.Box, c.Name) }

// Rules returns the names of the rules that test the clause.
func (c Clause) Rules() (names []string) {
	for _, b := range c.Breaches {
		if !slices.Contains(names, b.Rule) {
			names = append(names, b.Rule)
		}
	}
	return names
}

// Breaches returns the breaches of all clauses.
func Breaches() (all []Breach) {
	for _, c := range All() {
		all = append(all, c.Breaches...)
	}
	return all
}
