package recording

import "raftsim/internal/engine/timers"

// Timers returns the runs of the nodes' timers, in the order in which they ended. Of the routine ones, it has only the
// heartbeats whose events were recorded.
func Timers(r *Run) []timers.Span { return r.timers }

func (r *Recorder) addTimer(s timers.Span) {
	if !s.Routine() && (r.open || r.keep == Keep{} || r.keepsElections()) || r.open && s.Timer == timers.Heartbeat {
		r.timers = append(r.timers, s)
	}
}
