package operator

import (
	"raftsim/internal/linux/source"
	"raftsim/internal/model/script"
)

// Store holds values that last for one simulation. A node's environment is one.
type Store = source.Store

type knobsKey struct{}

// SetKnobs sets the knobs of a simulation. It must precede the first boot of a server; later calls have no effect.
func SetKnobs(s Store, knobs script.Knobs) { s.Shared(knobsKey{}, func() any { return knobs }) }

// KnobsOf returns the knobs of a simulation.
func KnobsOf(s Store) script.Knobs {
	return s.Shared(knobsKey{}, func() any { return script.Knobs(nil) }).(script.Knobs)
}
