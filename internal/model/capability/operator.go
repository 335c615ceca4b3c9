package capability

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/model/script"
)

// Operator describes what can be done to a subject that has the capability [Operated].
type Operator struct {
	// Actions holds the sorted names of the server file's actions.
	Actions []string
	// Snapshot is the action that stands in for the scenario action snapshot, or "".
	Snapshot string
	// Upgrade is set if there is a second command.
	Upgrade bool
	// Rot holds the patterns of the files in which the server claims to detect corruption.
	Rot []string
	// Landmarks lists the events that the start-up check has seen inside the server.
	Landmarks []Landmark
	// Knobs and Moves are the results of [Set.Knobs] and [Set.Moves].
	Knobs []Knob
	Moves Moves
}

// Phase is what a server was doing at a [Landmark].
type Phase string

// The phases.
const (
	// PhaseServing is handling writes, and the snapshots and compactions that the server starts by itself.
	PhaseServing Phase = "serving"
	PhaseAction  Phase = "action"
	PhaseStop    Phase = "stop"
	PhaseRecover Phase = "recover"
)

// Landmark is an event inside a server at which a fault can be aimed.
type Landmark struct {
	Phase Phase
	// Action is set for PhaseAction.
	Action string
	// Event and Match are as in [script.Await].
	Event script.Event
	Match string
	// Count is how often the event happened at one node in that phase.
	Count int
}

// Operable returns the gap of a subject without the capability [Operated].
func (s Set) Operable() Gap {
	if s.Has(Operated) {
		return Gap{}
	}
	return Gap{"the subject is not a real server", "run the scenario with --server"}
}

// Action returns the gap of an action that only an operator of a real server can take.
func (s Set) Action(action script.Action) Gap {
	switch a := action.(type) {
	case script.Stop:
		return s.Operable()
	case script.RotDisk:
		if a.Files != "" {
			return s.Operable()
		}
	case script.SetDisk:
		if a.Stall != "" {
			return s.Operable()
		}
	case script.Move:
		return s.Moves().Any()
	case script.Upgrade:
		if s.Has(Operated) && !s.Operator.Upgrade {
			return Gap{"the server file has no upgrade command", "set upgrade in the server file"}
		}
		return s.Operable()
	case script.Run:
		if s.Has(Operated) && !slices.Contains(s.Operator.Actions, a.Name) {
			return s.Operator.unknown(a.Name)
		}
		return s.Operable()
	}
	return memberGap(action, s.Cluster.Members.NoAdd, s.Cluster.Members.NoRemove)
}

func (o *Operator) unknown(action string) Gap {
	gap := Gap{fmt.Sprintf("the server file has no action %s", action), "add it to actions in the server file"}
	if len(o.Actions) > 0 {
		gap.Reason += ", only " + strings.Join(o.Actions, ", ")
	}
	return gap
}
