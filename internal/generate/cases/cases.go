// Package cases writes the five basic scenarios for a subject: election, leader failure, rapid timeouts, a late joiner
// and log inconsistency. Each uses only what the subject offers, at its own cluster size and pace, and says from a
// run's evidence whether the case really happened. It also writes the scenario of each of Raft's rules.
package cases

import (
	"slices"
	"strings"

	"raftsim/internal/generate/testname"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/interruption"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/internal/model/shape"
)

// Group is the name of all five cases. Group, a slash and [Case].Name is the name of one.
const Group = "cases"

// FaultFree is the name of the case that injects no fault before its audit.
const FaultFree = "election"

const lateJoiner = "late-joiner"

// Case is one of the five cases, the test of a rule, or a trial of the sweep.
type Case struct {
	// Name is the case's name in commands, and Title in prose.
	Name, Title string
	// Classic is the built-in scenario that has the same theme, written for the built-in Raft.
	Classic string
	// Happened describes a run in which the case took place.
	Happened string
	// Rule is the rule that the case tests, or nil.
	Rule *rule.Rule
	// Trial is set if the case interrupts an activity.
	Trial *interruption.Trial
	// Shape is set by [Case.WithShape]. It is no part of the case's path.
	Shape shape.Shape

	// variant distinguishes the scenarios of a rule that has several.
	variant string
	load    script.SnapshotLoad
	about   string
	write   func(*writer)
	// missing returns what a passing run lacks to be an instance of the case, or the zero Gap.
	missing func(*Evidence) capability.Gap
}

// All returns the cases, simplest first.
func All() []Case {
	return []Case{
		{
			Name: FaultFree, Title: "election", Classic: "basic-election",
			Happened: "a leader was elected, and remained the leader",
			about:    "The nodes start without faults, and elect a leader that stays.",
			write:    (*writer).firstElection, missing: (*Evidence).election,
		},
		{
			Name: "leader-failure", Title: "leader failure", Classic: "leader-failure",
			Happened: "the leader was stopped, and another node took over",
			about:    "The leader stops and returns. Then its successor stops.",
			write:    (*writer).leaderFailure, missing: (*Evidence).leaderFailure,
		},
		{
			Name: "rapid-timeouts", Title: "rapid timeouts", Classic: "rapid-timeouts",
			Happened: "elections followed each other rapidly, and the cluster recovered",
			about:    "Election timers expire again and again, then return to normal.",
			write:    (*writer).rapidTimeouts, missing: (*Evidence).rapidTimeouts,
		},
		{
			Name: lateJoiner, Title: "late joiner", Classic: "late-joiner",
			Happened: "a node started after the election, and caught up",
			about:    "A node arrives after the election, and is then needed for a majority.",
			write:    (*writer).lateJoiner, missing: (*Evidence).lateJoiner,
		},
		{
			Name: "log-inconsistency", Title: "log inconsistency", Classic: "log-inconsistency",
			Happened: "logs diverged, and a new leader repaired them",
			about:    "Isolated leaders append entries that cannot commit. A later leader must replace them.",
			write:    (*writer).logInconsistency, missing: (*Evidence).logInconsistency,
		},
	}
}

// Path returns the name by which the case is loaded.
func (c *Case) Path() string {
	if c.AllShapes() {
		return shape.Group
	}
	if c.Trial != nil {
		return c.Trial.Path()
	}
	if c.Rule != nil {
		return RuleGroup + "/" + c.fullName()
	}
	return Group + "/" + c.Name
}

// ScenarioName returns the name of the case's scenarios.
func (c *Case) ScenarioName() string {
	if c.Trial != nil {
		return interruption.Group + "-" + c.Trial.Activity
	}
	if c.Rule != nil {
		return "rule-" + c.fullName()
	}
	return "case-" + c.Name
}

// origin returns the generator that the case's scenarios name. All trials of an activity have the same.
func (c *Case) origin() string {
	if c.Trial != nil {
		return interruption.Trial{Activity: c.Trial.Activity}.Path()
	}
	return c.Path()
}

// Basic reports whether the case is one of the five.
func (c *Case) Basic() bool { return c.missing != nil }

func (c *Case) fullName() string {
	if c.variant == "" {
		return c.Name
	}
	return c.Name + "-" + c.variant
}

// Paths returns the paths of the five cases.
func Paths() []string { return paths(All()) }

func paths(all []Case) (list []string) {
	for _, c := range all {
		list = append(list, c.Path())
	}
	return list
}

// At returns the case with a name, or nil. It ignores the name's modifiers, but variations are no case.
func At(name string) *Case {
	n := testname.Of(name)
	if n.Vary != "" {
		return nil
	}
	path := n.Source
	if path == shape.Group {
		return shapesCase()
	}
	match := func(c Case) bool { return c.Path() == path }
	if strings.HasPrefix(path, RuleGroup+"/") {
		return find(slices.Concat(ruleCases(), variants(), []Case{threeCandidates()}), match)
	}
	if strings.HasPrefix(path, interruption.Group+"/") {
		if t, err := interruption.Parse(path); err == nil {
			return trialCase(t)
		}
	}
	if strings.HasPrefix(path, Group+"/") {
		return find(All(), match)
	}
	return nil
}

// Replacing returns the case that has the theme of a built-in scenario, or nil.
func Replacing(classic string) *Case {
	return find(All(), func(c Case) bool { return c.Classic == classic })
}

// Of returns the case that generated a scenario, or nil.
func Of(s *script.Scenario) *Case { return At(s.Generator()) }

func find(all []Case, match func(Case) bool) *Case {
	if i := slices.IndexFunc(all, match); i >= 0 {
		return &all[i]
	}
	return nil
}
