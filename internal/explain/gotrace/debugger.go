package gotrace

import "raftsim/sim"

const thisPackage = "raftsim/internal/explain/gotrace"

// A debugger finds the event [Request].Until by these names.
const (
	// Begins and Ends are functions that are called before and after the event.
	Begins = thisPackage + ".eventBegins"
	Ends   = thisPackage + ".eventEnds"
	// NodeRuns is a Delve expression that is true while a node handles the event.
	NodeRuns = `"` + thisPackage + `".debugged.running != 0`
)

// debugged is the simulation between the calls of eventBegins and eventEnds, and otherwise nil.
var debugged *sim.World

// markEvent calls eventBegins and eventEnds at the bounds of the requested event.
func markEvent(w *sim.World, requested bool) {
	switch {
	case requested && debugged == nil:
		eventBegins(w)
	case !requested && debugged != nil:
		eventEnds()
	}
}

//go:noinline
func eventBegins(w *sim.World) { debugged = w }

//go:noinline
func eventEnds() { debugged = nil }
