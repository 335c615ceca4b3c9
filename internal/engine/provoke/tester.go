package provoke

import (
	"cmp"

	"raftsim/internal/model/rule"
)

// tester is a driver that counts the situations of one rule.
type tester struct {
	*driver
	// evidence is the outcome of the test.
	evidence rule.Evidence
	// grantsEarly is set once a follower has been seen to grant a pre-vote while it had a leader.
	grantsEarly bool
	// minorityWrite is the write that the latest check of the members has confined to a minority, or the zero value.
	minorityWrite groupWrite

	// controls has the controls of the rule under test, and blind the latest reason why each has not fired.
	controls map[string]control
	blind    map[string]string
	// noticed is the outcome of a control during [tester.sawTested].
	noticed bool
}

// newTester returns a tester that has seen no situation.
func newTester(d *driver) *tester { return &tester{driver: d, blind: map[string]string{}} }

// conclude gives each missing situation its reason, and returns the evidence.
func (d *tester) conclude() *rule.Evidence {
	d.evidence.Reason = cmp.Or(d.evidence.Reason, d.Shortfall().Reason, "the situation did not arise")
	d.evidence.Remedy = cmp.Or(d.evidence.Remedy, d.Shortfall().Remedy)
	for _, missing := range d.evidence.Missing() {
		r := d.evidence.Require(missing.What)
		if blind := d.blind[r.What]; blind != "" {
			r.Reason = blind
			if d.evidence.Total() == 0 {
				d.evidence.Reason = blind
			}
		}
		if d.Over() {
			r.Reason = cmp.Or(r.Reason, "the run ended first")
		}
		r.Reason = cmp.Or(r.Reason, d.evidence.Reason)
		if !d.Over() && !r.Futile {
			r.Remedy = cmp.Or(r.Remedy, d.clockRemedy())
		}
	}
	switch {
	case d.evidence.Total() > 0:
		d.evidence.Reason, d.evidence.Remedy = "", ""
	case d.Over():
		d.evidence.Checkable, d.evidence.Reason, d.evidence.Remedy = true, "the run ended first", ""
	}
	return new(d.evidence)
}
