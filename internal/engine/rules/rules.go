// Package rules tests the rules of Raft. Each file rule_NAME.go defines one, and brings about its situations.
package rules

import (
	"cmp"
	"fmt"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/observe"
	"raftsim/internal/engine/rules/membership"
	"raftsim/internal/engine/situation"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/internal/model/shape"
	"raftsim/scenarios/subject"
)

//go:generate go test -run TestRuleTableIsCurrent -update .

// Gap returns the reason why a subject with the given capabilities cannot be tested for a rule, or the zero Gap.
func Gap(under *subject.Subject, caps capability.Set, want script.Rule) capability.Gap {
	r := rule.Named(want.Name)
	if gap := caps.Unfinished(r); gap.Open() {
		return gap
	}
	if gap := membership.Gap(under, caps, r, want.Without); gap.Open() {
		return gap
	}
	if gap := FaultGap(under, caps, want); gap.Open() {
		return gap
	}
	if driver.MayUseOwnWrites(caps, r) {
		caps.Have |= capability.Writes
	}
	return cmp.Or(caps.Rule(r), driver.LoadGap(caps, want.Load))
}

// FaultGap is the part of [Gap] that the user has declared, by leaving out a fault.
func FaultGap(under *subject.Subject, caps capability.Set, want script.Rule) capability.Gap {
	r := rule.Named(want.Name)
	needed := []subject.Fault{subject.FaultDelay}
	if r.Needs&rule.Crashes != 0 {
		needed = append(needed, subject.FaultCrash)
	}
	for _, fault := range needed {
		if !driver.Allowed(under, want.Without, fault) {
			return capability.Gap{Reason: fmt.Sprintf("it needs the fault %s, which is excluded", fault)}
		}
	}
	if caps.KillsOnly && (r.Name == rule.PowerFailure || r.Name == rule.CrashRecovery) {
		return caps.PowerFailures()
	}
	return capability.Gap{}
}

// Run tests a rule, and then lets the cluster recover.
func Run(env driver.Env, want script.Rule) *rule.Evidence {
	driver.StartGroup(env)
	if gap := Gap(env.Subject, env.Play.Watch.Capabilities(), want); gap.Open() {
		return &rule.Evidence{Rule: want.Name, Reason: gap.Reason, Remedy: gap.Remedy}
	}
	sizes, voters := observe.Quorums(env.Play.Watch), len(env.Play.Watch.Members.Configuration.Voters)
	if sizes.Departs(voters) && sizes.Progress(voters) == voters {
		return &rule.Evidence{Rule: want.Name, Reason: "a declared quorum needs every voter, so the test can cut off none"}
	}
	env.Load = want.Load
	d := situation.New(driver.New(env, want.Without))
	defer d.Close()
	d.Evidence.Rule, d.Evidence.Checkable = want.Name, true
	if env.Failures != nil {
		env.Failures.Track(&d.Evidence)
	}
	for _, what := range situation.Named(want.Name).Always {
		d.Evidence.Require(what)
	}
	d.Note("testing the rule %q", rule.Named(want.Name).Title)
	healed := env.Heal()
	switch {
	case !healed:
		d.Missed(env.Unhealed())
	case len(d.Voters()) < 3:
		d.Missed(driver.TooSmall)
	case !d.FindWrites(rule.Named(want.Name)):
		gap := d.Watch().Capabilities().Rule(rule.Named(want.Name))
		d.Evidence = rule.Evidence{Rule: want.Name, Reason: gap.Reason, Remedy: gap.Remedy}
	case !d.Cast(env.Play.Odd().Role):
		d.Recover()
	default:
		d.BeginTraits(shape.Slow) // a rule steers the clocks and the messages itself
		situation.Named(want.Name).Run(d)
		// A test of the state machine may leave a node too far behind, so it checks the recovery itself.
		if rule.Named(want.Name).Area != rule.StateMachine {
			d.ExplainMissing()
			d.Recover()
		}
		testGroups(d, rule.Named(want.Name))
	}
	return d.Conclude()
}
