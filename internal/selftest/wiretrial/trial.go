// Package wiretrial tests the wire checks with Rafts whose messages raftsim already understands. It runs generated
// scenarios, and presents each run's messages to the checks as an observer of the network would see them.
package wiretrial

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/builtin"
	"raftsim/internal/engine/observe"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/generate"
	"raftsim/internal/generate/cases"
	"raftsim/internal/generate/faultmodel"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

// Trial selects the subject and the way in which its messages are presented.
type Trial struct {
	// Subject is nil for the built-in Raft.
	Subject *subject.Subject
	// Complete keeps every field. Otherwise half of the runs lose a random set of fields, as in poorer dialects.
	Complete bool
	// Clients adds what is checked for a server with a client: the history, the audit, and that no node exits.
	Clients bool
	// HideMembers hides the contents of configuration entries, and skips the scenarios without membership changes.
	HideMembers bool
	// Scenarios, if set, replace the generators.
	Scenarios []*script.Scenario
}

// BuiltIn returns the built-in scenarios that any correct Raft passes.
func BuiltIn() ([]*script.Scenario, error) {
	files, err := scenarios.Shipped()
	var all []*script.Scenario
	for _, f := range files {
		if f.Scenario.Violates() == "" && !strings.HasPrefix(f.Scenario.Name, generate.SlowTimers) {
			all = append(all, f.Scenario)
		}
	}
	return all, err
}

// Rules returns the scenarios of the rules, once for each way to serve reads. A server brings its own way, but the
// built-in Raft takes it from the scenario.
func Rules() (all []*script.Scenario) {
	for _, reads := range []script.Reads{script.ReadsLog, script.ReadsIndex, script.ReadsLease} {
		for _, c := range cases.Rules() {
			s := c.Scenario(nil, 1, generate.Selection{})
			s.Cluster.Reads = reads
			if reads == script.ReadsLease {
				s.Cluster.CheckQuorum, s.Cluster.Lease = true, s.Cluster.ElectionTimeout.Min
			}
			all = append(all, s)
		}
	}
	return all
}

// Outcome is the result of one run.
type Outcome struct {
	// Violation is the first violation that the wire checks reported, as "check/code: message", or "".
	Violation string
	// Style describes how the messages were presented, and Messages counts them.
	Style    string
	Messages int
	// Changes is set if a membership change was requested, and Counted if quorums were still checked at the end.
	Changes, Counted bool
}

// Scenario returns the scenario for a seed. The seeds take turns among the scenarios, or among the generators.
func (t Trial) Scenario(seed uint64) *script.Scenario {
	if n := uint64(len(t.Scenarios)); n > 0 {
		return t.Scenarios[seed%n]
	}
	var s *script.Scenario
	switch seed % 4 {
	case 0:
		s = generate.World(seed)
	case 1:
		s = generate.Swarm(seed, 0)
	case 2:
		s = generate.Aimed(seed, 0)
	default:
		s = generate.Priority(seed)
	}
	s = generate.Fit(s, seed, t.Subject, generate.Selection{})
	if t.Clients {
		s.Expect = append(s.Expect, script.Expectation{Want: script.Audit{}})
	}
	return s
}

// Run runs the scenario of a seed with no checks of node state.
func (t Trial) Run(seed uint64) (Outcome, error) {
	scenario := t.Scenario(seed)
	if t.HideMembers && !slices.Contains(faultmodel.Injected(scenario), subject.FaultMembership) {
		return Outcome{}, nil
	}
	var o *observer
	options := verdict.Options{Subject: t.Subject, Blind: true}
	options.Each = func(r *verdict.Run, _ *sim.Event) {
		if o == nil {
			o = newObserver(r.World(), scenario, t)
			observe.AddMirror(r.Watch(), o)
		}
	}
	result := verdict.Scenario("generated", scenario, seed, builtin.AsDefault(options), nil)
	if o == nil || o.outcome.Violation == "" && result.Verdict == verdict.Error {
		return Outcome{}, fmt.Errorf("seed %d: %s\n%s", seed, result.Detail, result.Stack)
	}
	if t.Clients && o.outcome.Violation == "" &&
		checker.Linearizable(result.History, 0).Verdict == checker.VerdictNotLinearizable {
		o.outcome.Violation = script.Linearizability
	}
	exits := []sim.FailureKind{sim.FailurePanic, sim.FailureHalt, sim.FailureBoot}
	if f := o.world.Failure(); t.Clients && o.outcome.Violation == "" && f != nil && slices.Contains(exits, f.Kind) {
		o.outcome.Violation = fmt.Sprintf("%s: %v", script.NoPanic, f)
	}
	o.outcome.Counted = o.checker.QuorumsChecked()
	return o.outcome, nil
}
