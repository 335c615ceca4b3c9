// Package etcdwatch is the model of etcd's guarantees for the delivery of watch events. It checks both the watches of a
// simulated run and those in a report of etcd's robustness tests.
//
// It looks only at revisions and keys. Which changes have happened is for the caller to know: a run has a complete
// record, and a report has only hashes and gaps.
package etcdwatch

import (
	"iter"
	"slices"
)

// Rule is one way to break a guarantee. Its value is its permanent code in the results of a run.
type Rule string

// The rules.
const (
	// Repeated: an event arrives a second time.
	Repeated Rule = "watch-repeats-event"
	// BeforeStart: an event precedes the start revision.
	BeforeStart Rule = "watch-before-start"
	// Disordered: an event has a lower revision than the one before it.
	Disordered Rule = "watch-out-of-order"
	// Split: the events of one revision arrive in two responses.
	Split Rule = "watch-splits-revision"
	// Missed: a watch passes a change without receiving it; see [Watch.Delivered].
	Missed Rule = "watch-misses-event"
	// Overtaken: an event arrives after a progress notification that covers it.
	Overtaken Rule = "progress-too-early"
	// ProgressGoesBack: a notification is older than an earlier event or notification.
	ProgressGoesBack Rule = "progress-goes-back"
	// ProgressBeforeStart: a watch that resumed from a notification would begin before its start revision.
	ProgressBeforeStart Rule = "progress-before-start"
)

// Guarantee returns the name of the rule's guarantee in etcd's documentation, which is its permanent code in the
// results for a report.
func (r Rule) Guarantee() string {
	switch r {
	case Repeated:
		return "unique"
	case Disordered:
		return "ordered"
	case Split:
		return "atomic"
	case Missed:
		return "reliable"
	case Overtaken, ProgressGoesBack:
		return "bookmarkable"
	default:
		return "resumable"
	}
}

// Change identifies an event: a revision changes a key at most once.
type Change struct {
	Revision int64
	Key      string
}

// Response is one message that a watch received.
type Response struct {
	Changes []Change
	// Notifies marks a progress notification, and Progress is its revision.
	Notifies bool
	Progress int64
}

// Watch is everything that one watch received.
type Watch struct {
	start     int64
	responses []Response
	// arrival has the index of the response that first delivered each change.
	arrival map[Change]int
}

// New returns the watch with a start revision, which is 0 if it asked for none. It retains responses.
func New(start int64, responses []Response) *Watch {
	w := &Watch{start: start, responses: responses, arrival: map[Change]int{}}
	for i, response := range slices.Backward(responses) {
		for _, c := range response.Changes {
			w.arrival[c] = i
		}
	}
	return w
}

// Arrival returns the index of the response that first delivered a change. It reports false if none did.
func (w *Watch) Arrival(c Change) (response int, ok bool) {
	response, ok = w.arrival[c]
	return response, ok
}

// Delivered reports whether a change had arrived by the response with an index.
func (w *Watch) Delivered(c Change, by int) bool {
	response, ok := w.arrival[c]
	return ok && response <= by
}

// Breach is an event or a progress notification that breaks a rule.
type Breach struct {
	Rule Rule
	// Response is an index of the responses, and Event one of that response's changes, or -1 for a notification.
	Response, Event int
	// Last is the revision of the previous event, and Progress the highest of the earlier notifications. Either may be 0.
	Last, Progress int64
}

// First returns the first event or notification that breaks one of the given rules. If it breaks several, the earliest
// in the list names the breach.
func (w *Watch) First(rules ...Rule) (Breach, bool) {
	for b, broken := range w.steps() {
		if i := slices.IndexFunc(rules, broken); i >= 0 {
			b.Rule = rules[i]
			return b, true
		}
	}
	return Breach{}, false
}

// steps yields each event and notification in order, with a function that reports whether it breaks a rule.
func (w *Watch) steps() iter.Seq2[Breach, func(Rule) bool] {
	return func(yield func(Breach, func(Rule) bool) bool) {
		var at Breach
		seen := map[Change]bool{}
		for i, response := range w.responses {
			at.Response = i
			for k, c := range response.Changes {
				at.Event = k
				if !yield(at, func(r Rule) bool { return w.eventBreaks(r, at, c.Revision, seen[c]) }) {
					return
				}
				at.Last, seen[c] = c.Revision, true
			}
			if !response.Notifies {
				continue
			}
			at.Event = -1
			if !yield(at, func(r Rule) bool { return w.progressBreaks(r, at, response.Progress) }) {
				return
			}
			at.Progress = max(at.Progress, response.Progress)
		}
	}
}

func (w *Watch) eventBreaks(r Rule, at Breach, revision int64, repeated bool) bool {
	switch r {
	case Repeated:
		return repeated
	case BeforeStart:
		return revision < w.start
	case Disordered:
		return revision < at.Last
	case Split:
		return revision == at.Last && at.Event == 0
	case Overtaken:
		return revision <= at.Progress
	}
	return false
}

func (w *Watch) progressBreaks(r Rule, at Breach, revision int64) bool {
	switch r {
	case ProgressGoesBack:
		return revision < max(at.Last, at.Progress)
	case ProgressBeforeStart:
		return revision < w.start-1
	}
	return false
}
