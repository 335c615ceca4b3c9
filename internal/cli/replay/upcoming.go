package replay

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/internal/engine/observe"
	"raftsim/internal/engine/timers"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/model/capability"
	"raftsim/scenarios"
	"raftsim/sim"
)

// This file shows what can happen after an event of --step.

// maxInFlight bounds the messages on a screen.
const maxInFlight = 10

// recordSpans returns options that collect the timers of a subject whose own are hidden behind ticks or threads.
func recordSpans(o scenarios.Options, spans *[]timers.Span) scenarios.Options {
	if o.Subject.Capabilities().Has(capability.Internals) {
		return o
	}
	var flush func()
	return verdict.Listen(o, func(r *scenarios.Run, _ *sim.Event) {
		if flush == nil {
			flush = observe.RecordTimers(r.Watch(), func(s timers.Span) { *spans = append(*spans, s) })
		}
	}, func(*scenarios.Run) {
		if flush != nil {
			flush()
		}
	})
}

// describeUpcoming lists each node's next timer, and the messages in flight.
func describeUpcoming(w *sim.World, spans []timers.Span) []string {
	lines := []string{"next timers:"}
	for _, e := range sim.NextTimers(w) {
		lines = append(lines, "  "+describeTimer(&e, w.Now(), spans))
	}
	due, waiting := sim.InFlight(w)
	all := slices.Concat(due, waiting)
	if len(all) == 0 {
		return append(lines, "in flight: nothing")
	}
	lines = append(lines, "in flight:")
	for i, e := range all[:min(len(all), maxInFlight)] {
		when := "held back"
		if i < len(due) {
			when = "in " + timers.Rounded(e.At-w.Now()).String()
		}
		lines = append(lines, fmt.Sprintf("  %s: %s", when, withoutTime(&e)))
	}
	if more := len(all) - maxInFlight; more > 0 {
		lines = append(lines, fmt.Sprintf("  and %d more", more))
	}
	return lines
}

// describeTimer prefers the range in which Raft's timer is due to the tick or the wake-up that the node has set.
func describeTimer(e *sim.Event, now time.Duration, spans []timers.Span) string {
	left := func(at time.Duration) string { return timers.Rounded(max(at-now, 0)).String() }
	var next *timers.Span
	for i, s := range spans {
		running := s.Node == e.Node && s.Start.At <= now && (now < s.End || s.Ending == timers.Running)
		if running && (next == nil || s.Earliest < next.Earliest) {
			next = &spans[i]
		}
	}
	if next == nil {
		return fmt.Sprintf("in %s: %s", left(e.At), withoutTime(e))
	}
	when := strings.Join(slices.Compact([]string{left(next.Earliest), left(next.Latest)}), "..")
	return fmt.Sprintf("in %s: the %s timer of %v is due", when, next.Timer, e.Node)
}

// withoutTime describes an event without the ID and the time with which its text begins.
func withoutTime(e *sim.Event) string { return strings.SplitN(e.String(), " ", 3)[2] }
