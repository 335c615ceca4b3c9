// Package situation defines rules, and counts the situations that their tests bring about.
//
// A rule lists the situations that it requires: one for each history of the receiver in which its code can differ. They
// are counted by functions of the trace alone, and only once their control shows that a wrong answer would have failed.
package situation

import (
	"cmp"

	"raftsim/internal/engine/driver"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/rule"
	"raftsim/scenarios/subject"
)

// Tester is a driver that counts the situations of one rule.
type Tester struct {
	*driver.Driver
	// Evidence is the outcome of the test.
	Evidence rule.Evidence
	// grantsEarly is set once a follower has been seen to grant a pre-vote while it had a leader.
	grantsEarly bool
	// deposal is the latest [Election.Depose], or nil.
	deposal *deposal
	// minorityWrite is the write that the latest check of the members has confined to a minority, or the zero value.
	minorityWrite driver.GroupWrite

	// controls has the controls of the rule under test, and blind the latest reason why each has not fired.
	controls map[string]control
	blind    map[string]string
	// doubtful lists the situations in which a failure may have been the wrong answer. A right answer in a later trial
	// does not make up for that.
	doubtful []string
	// noticed is the outcome of a control during [Tester.SawTested].
	noticed bool
}

// New returns a tester that has seen no situation.
func New(d *driver.Driver) *Tester { return &Tester{Driver: d, blind: map[string]string{}} }

// Conclude gives each missing situation its reason, and returns the evidence.
func (d *Tester) Conclude() *rule.Evidence {
	d.Evidence.Reason = cmp.Or(d.Evidence.Reason, d.Shortfall().Reason, "the situation did not arise")
	d.Evidence.Remedy = cmp.Or(d.Evidence.Remedy, d.Shortfall().Remedy)
	for _, missing := range d.Evidence.Missing() {
		r := d.Evidence.Require(missing.What)
		if blind := d.blind[r.What]; blind != "" {
			r.Reason = blind
			if d.Evidence.Total() == 0 {
				d.Evidence.Reason = blind
			}
		}
		if d.Over() {
			r.Reason = cmp.Or(r.Reason, "the run ended first")
		}
		r.Reason = cmp.Or(r.Reason, d.Evidence.Reason)
		if !d.Over() && !r.Futile {
			r.Remedy = cmp.Or(r.Remedy, d.clockRemedy())
		}
	}
	switch {
	case d.Evidence.Total() > 0:
		d.Evidence.Reason, d.Evidence.Remedy = "", ""
	case d.Over():
		d.Evidence.Checkable, d.Evidence.Reason, d.Evidence.Remedy = true, "the run ended first", ""
	}
	return new(d.Evidence)
}

// clockRemedy returns the advice for a server whose timers no test may steer, or "".
func (d *Tester) clockRemedy() string {
	if d.Subject.Survives(subject.FaultClock) || !d.Subject.Capabilities().Has(capability.ServerFile) {
		return ""
	}
	return "take clock out of skip_faults, because rules steer elections with it; for leases, set clock_drift"
}
