package provoke

import (
	"fmt"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

//go:generate go test -run TestRuleTableIsCurrent -update .

// Gap returns the reason why a subject with the given capabilities cannot be tested for a rule, or the zero Gap.
func Gap(under *subject.Subject, caps capability.Set, want script.Rule) capability.Gap {
	r := rule.Named(want.Name)
	if gap := caps.Unfinished(r); gap.Open() {
		return gap
	}
	if gap := membersGap(under, caps, r, want.Without); gap.Open() {
		return gap
	}
	needed := []subject.Fault{subject.FaultDelay}
	if r.Needs&rule.Crashes != 0 {
		needed = append(needed, subject.FaultCrash)
	}
	for _, fault := range needed {
		if !allowed(under, want.Without, fault) {
			return capability.Gap{Reason: fmt.Sprintf("it needs the fault %s, which is excluded", fault)}
		}
	}
	if mayUseOwnWrites(caps, r) {
		caps.Have |= capability.Writes
	}
	return caps.Rule(r)
}

// Rule tests a rule, and then lets the cluster recover.
func Rule(env Env, want script.Rule) *rule.Evidence {
	startGroup(env)
	if gap := Gap(env.Subject, env.Play.Watch.Capabilities(), want); gap.Open() {
		return &rule.Evidence{Rule: want.Name, Reason: gap.Reason, Remedy: gap.Remedy}
	}
	env.Load = want.Load
	d := newTester(newDriver(env, want.Without))
	defer d.Close()
	d.evidence.Rule, d.evidence.Checkable = want.Name, true
	for _, what := range testOf(want.Name).always {
		d.evidence.Require(what)
	}
	d.note("testing the rule %q", rule.Named(want.Name).Title)
	healed := env.Heal()
	switch {
	case !healed:
		d.missed(env.Unhealed())
	case len(d.voters()) < 3:
		d.missed(tooSmall)
	case !d.findWrites(rule.Named(want.Name)):
		gap := d.Watch().Capabilities().Rule(rule.Named(want.Name))
		d.evidence = rule.Evidence{Rule: want.Name, Reason: gap.Reason, Remedy: gap.Remedy}
	default:
		testOf(want.Name).run(d)
		// A test of the state machine may leave a node too far behind, so it checks the recovery itself.
		if rule.Named(want.Name).Area != rule.StateMachine {
			d.explainMissing()
			d.recover()
		}
		testGroups(d, rule.Named(want.Name))
	}
	return d.conclude()
}
