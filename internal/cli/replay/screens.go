package replay

import (
	"time"

	"raftsim/internal/cli/console"
	"raftsim/internal/engine/verdict"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/sim"
)

// reach is the number of screens that one run renders on each side of an event.
const reach = 3 * stride

// screen is an event with its message and log lines, each node's state after it, and what can happen next.
type screen struct {
	lines []string
	// at is the event's time in the run. scenarioTime and ready are its [verdict.TimelineNow].
	at, scenarioTime time.Duration
	ready            bool
}

// render returns the screens of a range of events. They mark the changed nodes.
func (st *stepper) render(from, to uint64) map[uint64]screen {
	screens := map[uint64]screen{}
	var current uint64
	var lines []string
	var before []scenarios.NodeView
	finish := func(r *scenarios.Run) {
		if _, done := screens[current]; done || current == 0 {
			return
		}
		for i, v := range r.Nodes() {
			mark := "  "
			if before == nil || (i < len(before) && v.String() != before[i].String()) {
				mark = st.s.Paint(console.Yellow, "* ")
			}
			lines = append(lines, mark+v.String())
		}
		one := screen{lines: append(lines, describeUpcoming(r.World(), st.spans)...), at: r.World().Now()}
		one.scenarioTime, one.ready = verdict.TimelineNow(r)
		screens[current] = one
		lines = nil // a test may log before the next event
	}
	o := st.o
	o.StopAtEvent = to
	o.AtEnd = finish // a panic ends an event early
	o.Each = func(r *scenarios.Run, e *sim.Event) {
		id := uint64(e.ID)
		if id < from || id == current {
			return
		}
		finish(r) // one step of the simulator may have several events
		r.World().AfterEvents(func() { finish(r) })
		current = id
		lines = nil
		if id > 1 {
			before = r.Nodes()
		}
	}
	st.file.Run(st.seed, onLines(o, from, func(_ uint64, indent, line string) { lines = append(lines, indent+line) }))
	return screens
}

// onLines returns options that pass on the description, the message and the log lines of each event from one on.
func onLines(o scenarios.Options, from uint64, each func(event uint64, indent, line string)) scenarios.Options {
	const indent = "    "
	var current uint64
	o.Log = func(_ time.Duration, id raftdef.NodeID, line string) {
		if current >= from {
			each(current, indent, logLine(id, line))
		}
	}
	o = verdict.Listen(o, func(_ *scenarios.Run, e *sim.Event) {
		current = uint64(e.ID)
		if current >= from {
			each(current, "", e.String())
		}
	}, nil)
	return onMessages(o, sim.EventID(from), func(_ *sim.Event, fields string) { each(current, indent, fields) })
}
