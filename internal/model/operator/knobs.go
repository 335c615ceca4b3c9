package operator

import (
	"raftsim/internal/linux/source"
	"raftsim/internal/model/script"
)

type knobsKey struct{}

// SetKnobs sets the knobs of a simulation. It must precede the first boot of a server; later calls have no effect.
func SetKnobs(s source.Store, knobs script.Knobs) { s.Shared(knobsKey{}, func() any { return knobs }) }

// KnobsOf returns the knobs of a simulation.
func KnobsOf(s source.Store) script.Knobs {
	return s.Shared(knobsKey{}, func() any { return script.Knobs(nil) }).(script.Knobs)
}
