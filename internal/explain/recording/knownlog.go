package recording

import (
	"slices"
	"sort"

	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// KnownLog is the part of a node's log that the run has shown, as of an event.
type KnownLog struct {
	Event int
	// Spans are sorted and disjoint. Nothing is known of the entries between them.
	Spans []Span
	// Base is the last index that the node has reported as compacted.
	Base raftdef.Index
	// Complete reports that the log has no entry after Last.
	Complete bool
}

// Span is a range of entries of one term, which is 0 if unknown.
type Span struct {
	First, Last raftdef.Index
	Term        raftdef.Term
	// Inferred marks entries that the node has only acknowledged, or that it may have changed since it sent them.
	Inferred bool
}

// Last returns the highest index that the log is known to have reached.
func (l KnownLog) Last() raftdef.Index {
	if len(l.Spans) == 0 {
		return l.Base
	}
	return l.Spans[len(l.Spans)-1].Last
}

// At returns the span of an index, or the zero Span.
func (l KnownLog) At(i raftdef.Index) Span {
	for _, s := range l.Spans {
		if s.First <= i && i <= s.Last {
			return s
		}
	}
	return Span{}
}

// KnownLog returns the node's log after an event, from its own reports or else from its messages.
func (t *Track) KnownLog(event int) KnownLog {
	s := t.At(event)
	if s.Decoded || s.Event < 0 || s.Shows != subject.ShowsAll {
		if k := sort.Search(len(t.WireLogs), func(k int) bool { return t.WireLogs[k].Event > event }); k > 0 {
			return t.WireLogs[k-1]
		}
		return KnownLog{}
	}
	l, last := KnownLog{Event: s.Event, Base: s.Base, Complete: s.Up}, s.LastIndex
	// A change hides the runs of earlier changes from its index on.
	hidden := s.LastIndex + 1
	for _, c := range slices.Backward(t.Logs) {
		if c.Event > event {
			continue
		}
		for _, run := range slices.Backward(c.Runs) {
			if first := max(run.First, s.Base+1); run.First < hidden && first <= last {
				l.Spans, last = append(l.Spans, Span{first, last, run.Term, !s.Up}), first-1
			}
		}
		hidden = min(hidden, c.From)
	}
	if last > s.Base {
		l.Spans = append(l.Spans, Span{First: s.Base + 1, Last: last})
	}
	slices.Reverse(l.Spans)
	return l
}
