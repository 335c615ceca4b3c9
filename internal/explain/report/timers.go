package report

import (
	"slices"

	"raftsim/internal/explain/recording"
)

// jsTimers holds the runs of the nodes' timers, for page/timers.js.
type jsTimers struct {
	// Kinds lists the distinct combinations of a timer's name, its cause and its ending.
	Kinds [][3]string `json:"kinds"`
	// Spans has six numbers for each: the node, the kind, the start relative to the previous span's, and from there the
	// earliest and latest due time and the end. Times are in microseconds.
	Spans []int64 `json:"spans"`
}

func encodeTimers(r *recording.Run) (out jsTimers) {
	var previous int64
	for _, s := range recording.Timers(r) {
		kind := [3]string{string(s.Timer), s.Start.String(), string(s.Ending)}
		k := slices.Index(out.Kinds, kind)
		if k < 0 {
			k, out.Kinds = len(out.Kinds), append(out.Kinds, kind)
		}
		start := s.Start.At.Microseconds()
		out.Spans = append(out.Spans, int64(s.Node), int64(k), start-previous,
			s.Earliest.Microseconds()-start, s.Latest.Microseconds()-start, s.End.Microseconds()-start)
		previous = start
	}
	return out
}
