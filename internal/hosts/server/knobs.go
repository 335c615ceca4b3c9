package server

import (
	"slices"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
)

// knobs returns the knobs of the server file, with the findings of the start-up check.
func (s *server) knobs() (all []capability.Knob) {
	for _, name := range s.file.KnobNames() {
		declared := s.file.Knobs[name]
		k := capability.Knob{Name: name, Same: declared.Same, Nodes: s.file.Receivers(name)}
		for _, value := range declared.Values {
			k.Values = append(k.Values, value.Text)
			if slices.Contains(s.found.FavoredKnobs, script.Knob{Name: name, Value: value.Text}) {
				k.Favored = append(k.Favored, value.Text)
			}
		}
		all = append(all, k)
	}
	return all
}
