package verdict

import (
	"slices"
	"time"

	"raftsim/internal/generate/faultmodel"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

// outsideModel lists the faults injected so far that the subject does not claim to survive.
func (r *Run) outsideModel() []subject.Fault {
	faults := append(faultmodel.NetworkFaults(r.scenario.Network), r.play.Injected()...)
	return slices.DeleteFunc(faults, func(f subject.Fault) bool {
		s := r.opts.Subject
		return s.Survives(f) || f == subject.FaultCorruption && s.Capabilities().Has(capability.DetectsCorruption)
	})
}

// labelOutsideModel prefixes a violation with the faults injected before it that the subject does not claim to survive.
func (r *Run) labelOutsideModel(f *Failure) {
	faults := r.outsideModel()
	f.Detail = faultmodel.Label(f.Detail, faults)
	f.Fields.Outside = faultmodel.Join(slices.Compact(slices.Sorted(slices.Values(faults))), ", ")
}

// startup is how long the subject's nodes need after a restart.
func (r *Run) startup() time.Duration { return r.opts.Subject.Capabilities().Startup }

// dependsOnTiming reports whether an expected count assumes timeouts that the subject does not use.
func (r *Run) dependsOnTiming(m script.Metric) bool {
	s := r.opts.Subject
	return faultmodel.OwnTiming(s) && r.scenario.Subject == "" &&
		(m == script.RPCs || m == script.Bytes)
}
