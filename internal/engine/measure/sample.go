package measure

import (
	"slices"
	"time"
)

// Sample has the requests that a limit on a percentile applies to. The samples of several runs can be pooled.
//
// An omitted request waits less than the one that has blocked it. If every request is slower than the clients' pace,
// the omitted ones would lower a percentile, so Latency and Exceeds take the worse of the counts with and without them.
type Sample struct {
	Sent, Omitted Requests
	// Unanswered of the sent requests were given up, or are in flight.
	Unanswered uint64
}

// Requests counts All requests of one kind, of which Over were slower than the limit or abandoned.
type Requests struct {
	All, Over uint64
	Latencies histogram
	Longest   time.Duration
}

// Sample returns the requests of a window, for one of its limits.
func (w *Window) Sample(limit int) *Sample {
	s := w.sample()
	s.Sent.Over, s.Omitted.Over = w.Over[limit], w.selected(w.omittedOver[limit])
	return &s
}

// Latency is like [Sample.Latency], and needs no limit.
func (w *Window) Latency(quantile uint32) time.Duration { return new(w.sample()).Latency(quantile) }

func (w *Window) sample() Sample {
	omitted := make(histogram, len(w.omitted))
	var slower uint64
	for b, count := range slices.Backward(w.omitted) {
		if count > 0 {
			omitted[b] = uint32(w.selected(slower+uint64(count)) - w.selected(slower))
			slower += uint64(count)
		}
	}
	return Sample{
		Sent:    w.sent(),
		Omitted: Requests{All: w.selected(w.Omitted), Latencies: omitted, Longest: w.longestOmitted},

		Unanswered: w.Abandoned + w.Pending,
	}
}

// With returns the pool of two samples, and changes neither.
func (s *Sample) With(other *Sample) Sample {
	return Sample{s.Sent.with(other.Sent), s.Omitted.with(other.Omitted), s.Unanswered + other.Unanswered}
}

func (q Requests) with(other Requests) Requests {
	both := make(histogram, max(len(q.Latencies), len(other.Latencies)))
	copy(both, q.Latencies)
	for b, count := range other.Latencies {
		both[b] += count
	}
	return Requests{q.All + other.All, q.Over + other.Over, both, max(q.Longest, other.Longest)}
}

// latency returns a quantile, rounded up by at most 1% plus a microsecond.
func (q Requests) latency(quantile uint32) time.Duration {
	return min(q.Latencies.at(Rank(q.All, quantile)), q.Longest)
}

// Due returns the number of requests of which a quantile is taken. The maximum is that of the requests that were sent.
func (s *Sample) Due(quantile uint32) uint64 {
	if quantile == million {
		return s.Sent.All
	}
	return s.Sent.All + s.Omitted.All
}

// IsCutShort reports whether a quantile reaches the unanswered requests, so that its figure is a lower bound.
func (s *Sample) IsCutShort(quantile uint32) bool {
	return s.Unanswered > s.Due(quantile)-Rank(s.Due(quantile), quantile)
}

// IsMaximum reports whether a percentile of some number of requests is their maximum, without being meant to.
func IsMaximum(requests uint64, quantile uint32) bool {
	return quantile < million && requests > 0 && Rank(requests, quantile) == requests
}

// Latency returns a quantile of the latencies of the requests that fell due. If clients have given up, it can exceed
// the longest request.
func (s *Sample) Latency(quantile uint32) time.Duration {
	if s.Due(quantile) == s.Sent.All {
		return s.Sent.latency(quantile)
	}
	return max(s.Sent.latency(quantile), s.Sent.with(s.Omitted).latency(quantile))
}

// Excess describes a quantile above a limit: Over of All requests were slower or abandoned. Omitted of All were not
// sent.
type Excess struct{ Over, All, Omitted uint64 }

// Exceeds reports whether a quantile of the requests that fell due is above the limit.
func (s *Sample) Exceeds(quantile uint32) (Excess, bool) {
	exceeds := func(e Excess) bool { return e.All-e.Over < Rank(e.All, quantile) }
	e := Excess{Over: s.Sent.Over, All: s.Sent.All}
	if !exceeds(e) && s.Due(quantile) > s.Sent.All {
		e = Excess{Over: e.Over + s.Omitted.Over, All: s.Due(quantile), Omitted: s.Omitted.All}
	}
	return e, exceeds(e)
}
