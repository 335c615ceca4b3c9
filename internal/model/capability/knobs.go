package capability

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

// Knob is a setting of a server that runs may vary.
type Knob struct {
	Name string
	// Values lists the legal values, the default first. There are at least two.
	Values []string
	// Favored lists those with which the start-up check has reached new code.
	Favored []string
	// Same is set if all nodes must have the same value.
	Same bool
	// Nodes lists the nodes that receive the knob, in order.
	Nodes []raftdef.NodeID
}

// Knobs returns the subject's knobs, sorted by name.
func (s Set) Knobs() []Knob {
	if s.Operator == nil {
		return nil
	}
	return s.Operator.Knobs
}

// Knob returns the knob with a name, or nil.
func (s Set) Knob(name string) *Knob {
	if i := slices.IndexFunc(s.Knobs(), func(k Knob) bool { return k.Name == name }); i >= 0 {
		return &s.Knobs()[i]
	}
	return nil
}

// KnobsGap returns the gap of a subject without knobs.
func (s Set) KnobsGap() Gap {
	if len(s.Knobs()) > 0 {
		return Gap{}
	}
	return Gap{"the subject has no knobs", "list them under knobs in a server file"}
}

// CheckKnobs returns an error for a setting that the server file does not allow, because a failure with it would show
// no bug. A subject without knobs ignores all settings.
func (s Set) CheckKnobs(settings script.Knobs) error {
	var names []string
	for _, k := range s.Knobs() {
		names = append(names, k.Name)
	}
	for _, setting := range settings {
		switch k := s.Knob(setting.Name); {
		case names == nil:
		case k == nil:
			return fmt.Errorf("knobs: the server file has no knob %s; use one of %s", setting.Name, strings.Join(names, ", "))
		case !slices.Contains(k.Values, setting.Value):
			return fmt.Errorf("knobs: %q is not a value of %s; use one of %q, or add it to the server file",
				setting.Value, k.Name, k.Values)
		case k.Same && setting.Node != raftdef.None:
			return fmt.Errorf("knobs: %s has same: true in the server file, so %v cannot have its own value; "+
				"give one for all nodes", k.Name, setting.Node)
		}
	}
	return nil
}
