package timeline

import (
	"slices"
	"time"

	"raftsim/internal/model/script"
)

// Meeting records one or two faults that overlapped a protocol activity.
type Meeting struct {
	// With is the activity, from [script.Candidacies] to [script.Gets].
	With script.Metric
	// Fault and Other are action names in alphabetical order. Other is "" for a single fault.
	Fault, Other string
}

// together is how far apart two faults are at most that meet the same.
const together = 100 * time.Millisecond

// Meetings returns the run's distinct fault overlaps.
func (p *Play) Meetings() []Meeting {
	var all []Meeting
	add := func(m Meeting) {
		if !slices.Contains(all, m) {
			all = append(all, m)
		}
	}
	took := func(e *entry) bool { return e.met != 0 && e.fault.Effects > 0 }
	for i := range p.timeline.entries {
		a := &p.timeline.entries[i]
		if !took(a) {
			continue
		}
		for m := script.Candidacies; m <= script.Gets; m++ {
			bit := uint8(1) << (m - script.Candidacies)
			if a.met&bit == 0 {
				continue
			}
			add(Meeting{With: m, Fault: a.Action.Verb()})
			for j := range p.timeline.entries[:i] {
				b := &p.timeline.entries[j]
				if took(b) && b.met&bit != 0 && (a.fault.Start.At-b.fault.Start.At).Abs() <= together {
					add(Meeting{m, min(a.Action.Verb(), b.Action.Verb()), max(a.Action.Verb(), b.Action.Verb())})
				}
			}
		}
	}
	return all
}
