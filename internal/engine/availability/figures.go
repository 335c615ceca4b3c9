package availability

import (
	"fmt"
	"time"

	"raftsim/internal/engine/measure"
)

// Figure is a measurement of one run. It is zero if there is nothing to report.
type Figure[T time.Duration | uint64] struct {
	// Value is a part of Of, if that is set.
	Value T `json:"value"`
	Of    T `json:"of,omitempty"`
	// At is the start of a period, or the time of a sample.
	At time.Duration `json:"at_ns,omitempty"`
	// Name is the member or the client concerned.
	Name string `json:"name,omitempty"`
	// Open is set if the condition had not ended with the scenario.
	Open bool   `json:"open,omitempty"`
	Seed uint64 `json:"seed"`
}

func (f *Figure[T]) keepWorse(other Figure[T]) {
	if other.Value > f.Value || other.Value == f.Value && other.Seed < f.Seed {
		*f = other
	}
}

func (f Figure[T]) ofSeed(seed uint64) Figure[T] {
	if f.Value == 0 {
		return Figure[T]{}
	}
	f.Seed = seed
	return f
}

// Figures holds each measurement from the run in which it was worst. Like the expectations without a window, those of
// leaders and requests start with the first leader.
type Figures struct {
	// FirstLeader is open for a run without any leader, and Leaderless for one that ends without a leader.
	FirstLeader Figure[time.Duration] `json:"first_leader_ns,omitzero"`
	Leaderless  Figure[time.Duration] `json:"leaderless_ns,omitzero"`
	// Downtime, Unread and Unserved are those of [measure.Window]. They end with the duration at the latest.
	Downtime Figure[time.Duration] `json:"downtime_ns,omitzero"`
	Unread   Figure[time.Duration] `json:"without_read_ns,omitzero"`
	Unserved Figure[time.Duration] `json:"client_unserved_ns,omitzero"`

	LatencyP50 Figure[time.Duration] `json:"latency_p50_ns,omitzero"`
	LatencyP99 Figure[time.Duration] `json:"latency_p99_ns,omitzero"`
	LatencyMax Figure[time.Duration] `json:"latency_max_ns,omitzero"`
	Abandoned  Figure[uint64]        `json:"abandoned,omitzero"`
	// CorrectedP50 and CorrectedP99 include the requests that blocked clients did not send.
	CorrectedP50 Figure[time.Duration] `json:"corrected_p50_ns,omitzero"`
	CorrectedP99 Figure[time.Duration] `json:"corrected_p99_ns,omitzero"`

	// Behind counts the committed entries that a running member lacked, and EndsBehind does so at the end.
	Behind     Figure[uint64] `json:"behind,omitzero"`
	EndsBehind Figure[uint64] `json:"ends_behind,omitzero"`
}

func (f *Figures) merge(other *Figures) {
	f.FirstLeader.keepWorse(other.FirstLeader)
	f.Leaderless.keepWorse(other.Leaderless)
	f.Downtime.keepWorse(other.Downtime)
	f.Unread.keepWorse(other.Unread)
	f.Unserved.keepWorse(other.Unserved)
	f.LatencyP50.keepWorse(other.LatencyP50)
	f.LatencyP99.keepWorse(other.LatencyP99)
	f.LatencyMax.keepWorse(other.LatencyMax)
	f.Abandoned.keepWorse(other.Abandoned)
	f.CorrectedP50.keepWorse(other.CorrectedP50)
	f.CorrectedP99.keepWorse(other.CorrectedP99)
	f.Behind.keepWorse(other.Behind)
	f.EndsBehind.keepWorse(other.EndsBehind)
}

// Complete adds the figures of a run's window to its summary. The window is read after the run has settled, because it
// follows the last election and the last requests to their ends.
func (r *Recorder) Complete(s *Summary, w *measure.Window, seed uint64) {
	type length = Figure[time.Duration]
	f, end := &s.Worst, r.sampledAt
	period := func(p measure.Period, name string) length {
		return length{Value: p.Length, At: p.Start, Name: name, Open: p.Start+p.Length >= end}.ofSeed(seed)
	}
	if s.Leaders != nil {
		led, ever := r.meter.Led()
		f.FirstLeader = length{Value: w.From}.ofSeed(seed)
		if !ever {
			f.FirstLeader = length{Value: end, Open: true}.ofSeed(seed)
		} else {
			f.Leaderless = length{Value: w.Leaderless, Of: end + w.Leaderless - r.totals.Leaderless, Open: !led}.ofSeed(seed)
		}
	}
	if s.Writes.Time > 0 {
		f.Downtime = period(r.totals.Downtime, "")
	}
	if s.Reads.Time > 0 {
		f.Unread = period(r.totals.Unread, "")
	}
	f.Unserved = period(r.totals.Unserved, fmt.Sprintf("c%d", r.totals.UnservedClient))
	f.LatencyP50 = length{Value: w.SentLatency(500_000)}.ofSeed(seed)
	f.LatencyP99 = length{Value: w.SentLatency(990_000)}.ofSeed(seed)
	f.CorrectedP50 = length{Value: w.Latency(500_000)}.ofSeed(seed)
	f.CorrectedP99 = length{Value: w.Latency(990_000)}.ofSeed(seed)
	f.LatencyMax = period(w.Slowest, "")
	f.Abandoned = Figure[uint64]{Value: w.Abandoned, Of: w.Requests}.ofSeed(seed)
}

// LongestOutage returns the longest of the times without a leader, a write or a read.
func (s *Summary) LongestOutage() time.Duration {
	f := &s.Worst
	return max(f.FirstLeader.Value, f.Leaderless.Value, f.Downtime.Value, f.Unread.Value)
}
