// Package provoke brings a cluster into the situations in which Raft's rules matter, and makes nodes show their state.
//
// It acts after a scenario's timeline has ended. Each test is straight-line code that injects a fault, runs the
// simulation until some message appears, and goes on from there. It only delays messages, pauses nodes, changes the
// pace of clocks and disks, and cuts the power, so a correct Raft passes whatever the test achieves. The usual checks
// find the violations.
//
// A rule lists the situations that it requires: one for each history of the receiver in which its code can differ. They
// are counted by functions of the trace alone, and only once their control shows that a wrong answer would have failed.
package provoke

import (
	"cmp"
	"fmt"
	"time"

	"raftsim/internal/engine/timeline"
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

// Env is a run whose timeline has ended. Its functions return false once the run is over.
type Env struct {
	Play    *timeline.Play
	Subject *subject.Subject
	// RunUntil runs the simulation up to a time.
	RunUntil func(time.Duration) bool
	// Heal ends the faults of all voters that have their data, and restarts those that are down. It reports whether
	// they are a quorum. Holds stay in effect.
	Heal func() bool
	// Unhealed returns the reason why Heal has found no quorum.
	Unhealed func() string
	// CheckProgress checks that the running nodes elect a leader and serve a new client.
	CheckProgress func() bool
	// CheckIdleProgress is the same check without the client.
	CheckIdleProgress func() bool
	// CompareDigests compares the digests of the running nodes. It returns their hash if they have any and all agree.
	CompareDigests func() (hash string, agreed bool)
	// AnsweredEarly reports whether the run has continued after a premature commit or answer. An acknowledged write
	// may then be lost without a further bug, so reads show nothing.
	AnsweredEarly func() bool
	// DisabledBy returns the ID of an earlier failure after which the run ignores a kind of failure, or "".
	DisabledBy func(*failure.Kind, failure.Origin) string
	// CheckHistory checks what the clients have been told so far.
	CheckHistory func() bool
	// Preceded sets a clause about the latest fault, which the failures from now on mention. "" removes it.
	Preceded func(clause string)
	// Interrupting sets a further clause, about the trial in progress.
	Interrupting func(clause string)

	// load is that of the rule under test.
	load script.SnapshotLoad
}

const tooSmall = "the cluster is too small to keep a majority when one node fails"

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
	env.load = want.Load
	d := newDriver(env, want.Without)
	defer d.trace.detach()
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
	case !findWrites(d, rule.Named(want.Name)):
	default:
		testOf(want.Name).run(d)
		// A test of the state machine may leave a node too far behind, so it checks the recovery itself.
		if rule.Named(want.Name).Area != rule.StateMachine {
			explainMissing(d)
			d.recover()
		}
		testGroups(d, rule.Named(want.Name))
	}
	d.evidence.Reason = cmp.Or(d.evidence.Reason, "the situation did not arise")
	for _, missing := range d.evidence.Missing() {
		r := d.evidence.Require(missing.What)
		if blind := d.blind[r.What]; blind != "" {
			r.Reason = blind
			if d.evidence.Total() == 0 {
				d.evidence.Reason = blind
			}
		}
		if d.over {
			r.Reason = cmp.Or(r.Reason, "the run ended first")
		}
		r.Reason = cmp.Or(r.Reason, d.evidence.Reason)
		if !d.over && !r.Futile {
			r.Remedy = cmp.Or(r.Remedy, clockRemedy(d))
		}
	}
	switch {
	case d.evidence.Total() > 0:
		d.evidence.Reason, d.evidence.Remedy = "", ""
	case d.over:
		d.evidence.Checkable, d.evidence.Reason, d.evidence.Remedy = true, "the run ended first", ""
	}
	return &d.evidence
}

// startGroup writes once if no Raft message has been seen yet. Some servers create a group at its first write.
func startGroup(env Env) {
	_, traffic := env.Play.Watch.Wire(1)
	if traffic || !env.Subject.Capabilities().Has(capability.WireElections|capability.Writes) {
		return
	}
	d := newDriver(env, nil)
	defer d.trace.detach()
	for _, id := range d.running() {
		if d.finish(d.timeouts(patience), d.put(id)) > 0 {
			return
		}
	}
}

// Audit makes the nodes show their state. An isolated node campaigns, and its request gives its term and the end of
// its log. The audit listens to those requests, cuts the power of all nodes and listens again. Then it lets the cluster
// recover, and reads every key.
func Audit(env Env, want script.Audit) {
	d := newDriver(env, want.Without)
	defer d.trace.detach()
	d.trace.groups = func(string) bool { return true }
	d.note("the audit begins")
	listens := d.readsMessages() && d.allows(subject.FaultDelay)
	if listens {
		leader := d.watch.Leader() // it would not campaign
		d.isolateAll()
		listenToGroups(d, d.timeouts(3), func() { d.listen(without(d.running(), leader)) })
	}
	if d.allows(subject.FaultCrash) && !d.over {
		d.crash(d.running()...)
		d.wait(outage)
		healed := !d.over && env.Heal()
		if healed && listens {
			listenToGroups(d, d.timeouts(3)+d.bootTime(), func() { d.listenAfterBoot(d.voters()) })
		}
	}
	d.recover()
}
