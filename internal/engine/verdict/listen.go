package verdict

import "raftsim/sim"

// Listen returns options that call each and atEnd after the callbacks of those names in o. atEnd may be nil.
func Listen(o Options, each func(*Run, *sim.Event), atEnd func(*Run)) Options {
	earlierEach, earlierEnd := o.Each, o.AtEnd
	o.Each = func(r *Run, e *sim.Event) {
		if earlierEach != nil {
			earlierEach(r, e)
		}
		each(r, e)
	}
	o.AtEnd = func(r *Run) {
		if earlierEnd != nil {
			earlierEnd(r)
		}
		if atEnd != nil {
			atEnd(r)
		}
	}
	return o
}
