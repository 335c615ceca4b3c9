package drive

import "raftsim/internal/linux/fileop"

// SetDecider sets Decide, and keeps the function of [Drive.Observe]. decide may be nil.
func (d *Drive) SetDecider(decide func(fileop.Op) fileop.Outcome) {
	d.decider, d.Decide = decide, decide
	if d.observer != nil {
		d.Decide = d.decideObserved
	}
}

// Observe reports each later operation of a program with its outcome, while the program is in the call.
func (d *Drive) Observe(report func(fileop.Op, fileop.Outcome)) {
	d.observer = report
	d.SetDecider(d.decider)
}

func (d *Drive) decideObserved(op fileop.Op) fileop.Outcome {
	outcome := fileop.Succeed
	if d.decider != nil {
		outcome = d.decider(op)
	}
	d.observer(op, outcome)
	return outcome
}
