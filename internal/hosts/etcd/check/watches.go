package check

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"raftsim/internal/failure"
	"raftsim/internal/hosts/etcd/api"
)

// change identifies an event: a revision changes a key at most once.
type change struct {
	revision int64
	key      string
}

func changeOf(e *api.Event) change { return change{e.Mod, e.Key} }

// watchChecker checks one watch.
type watchChecker struct {
	*checker
	w *Watch
	// first is the lowest revision that the watch must receive, and last the highest that it has received.
	first, last int64
	// received has the moment at which each event first arrived.
	received map[change]Moment
}

func (c *checker) checkWatches() {
	for _, w := range c.Watches {
		if len(w.Messages) == 0 {
			continue
		}
		wc := watchChecker{
			checker: c, w: w, first: cmp.Or(w.Start, w.Messages[0].Revision+1), received: map[change]Moment{},
		}
		// After an event out of order, a gap or an early notification would only be another view of the same bug.
		if f := wc.checkEvents(); f != nil {
			c.report(f)
		} else if f := wc.checkGaps(); f != nil {
			c.report(f)
		} else {
			wc.checkProgress()
		}
	}
}

func (c *watchChecker) found(kind *failure.Kind, at Moment, revision int64, format string, args ...any) *finding {
	return found(kind, c.w.Node, at, revision, "a watch on %v %s", c.w.Node, fmt.Sprintf(format, args...))
}

// because adds the evidence to a finding, after a description of the watch.
func (c *watchChecker) because(f *finding, format string, args ...any) *finding {
	return f.because("it was %v, created at %v; %s", &c.w.Watch, c.w.Messages[0].Moment, fmt.Sprintf(format, args...))
}

// checkEvents returns the first event that the watch should not have received.
func (c *watchChecker) checkEvents() *finding {
	for _, m := range c.w.Messages {
		for i := range m.Events {
			e := &m.Events[i]
			if f := cmp.Or(c.misplaced(m, i), c.wrongEvent(m, e)); f != nil {
				return f
			}
			c.checkPrevious(m, e)
			// The header of the first response may be newer than the start of a watch without a start revision.
			c.first, c.last, c.received[changeOf(&e.Event)] = min(c.first, e.Mod), e.Mod, m.Moment
		}
		if needed := max(c.w.Start, c.last+1); m.CompactRevision > 0 && m.CompactRevision <= needed && needed > 1 {
			return c.because(c.found(watchCanceled, m.Moment, needed, "was canceled for the compaction at revision %d",
				m.CompactRevision), "it needed nothing before revision %d", needed)
		}
	}
	return nil
}

func (c *watchChecker) misplaced(m Message, i int) *finding {
	e := &m.Events[i].Event
	earlier, repeated := c.received[changeOf(e)]
	switch {
	case repeated:
		return c.because(c.found(watchRepeats, m.Moment, e.Mod, "received %v twice", e),
			"the event arrived at %v, and again at %v, after revision %d", earlier, m.Moment, c.last)
	case e.Mod < c.w.Start:
		return c.because(c.found(watchEarlyEvent, m.Moment, e.Mod,
			"starts at revision %d, but received %v", c.w.Start, e),
			"the event arrived at %v", m.Moment)
	case e.Mod < c.last:
		return c.because(c.found(watchDisordered, m.Moment, e.Mod,
			"received revision %d after revision %d", e.Mod, c.last),
			"%v arrived at %v", e, m.Moment)
	case e.Mod == c.last && i == 0:
		return c.because(c.found(watchSplits, m.Moment, e.Mod, "received revision %d in two responses", e.Mod),
			"the second arrived at %v with %v", m.Moment, e)
	}
	return nil
}

func (c *watchChecker) wrongEvent(m Message, e *api.WatchEvent) *finding {
	switch r := c.log.byNumber[e.Mod]; {
	case !c.w.Matches(&e.Event):
		return c.because(c.found(watchWrongEvent, m.Moment, e.Mod, "received %v, which it does not select", e),
			"the event arrived at %v", m.Moment)
	case r != nil && r.exact && !slices.Contains(r.changes, e.Event):
		return c.because(c.found(watchWrongEvent, m.Moment, e.Mod, "received %v, which did not happen", e),
			"the event has %s, but the revision is %s", describeEvents([]api.Event{e.Event}), describeEvents(r.changes))
	}
	return nil
}

func (c *watchChecker) checkPrevious(m Message, e *api.WatchEvent) {
	want, known := c.store.at(e.Key, e.Mod-1)
	got := cmp.Or(e.Previous, api.KeyValue{Key: e.Key})
	switch {
	case !c.w.PrevKV || !known || !Keys().Contains(e.Key) || got == want:
	case got.Version == 0:
		c.compacted.claim(watchWrongPrevious, e.Mod, c.w.Node, m.Moment, func() string {
			return fmt.Sprintf("sent %v without prev_kv to %v", e, &c.w.Watch)
		})
	case c.log.byNumber[e.Mod] != nil: // otherwise the model may not have reached that revision
		c.report(c.because(c.found(watchWrongPrevious, m.Moment, e.Mod, "received %v with a wrong prev_kv", e),
			"prev_kv has %v, but the store had %v", got, want))
	}
}

// expected returns the known changes up to a revision that the watch must receive.
func (c *watchChecker) expected(through int64) (events []*api.Event) {
	for _, r := range c.log.from(c.first) {
		if r.number > through {
			break
		}
		for i := range r.changes {
			if c.w.Matches(&r.changes[i]) {
				events = append(events, &r.changes[i])
			}
		}
	}
	return events
}

// checkGaps returns the first event that the watch has passed, or that is overdue.
func (c *watchChecker) checkGaps() *finding {
	missing := slices.DeleteFunc(c.expected(max(c.last, c.w.Due)), func(e *api.Event) bool {
		_, ok := c.received[changeOf(e)]
		return ok
	})
	if len(missing) == 0 {
		return nil
	}
	e := missing[0]
	next, at := c.passing(e.Mod)
	kind, evidence := watchMisses, fmt.Sprintf("at %v it received revision %d", at, next)
	if next == 0 {
		kind, at, next = watchStalls, c.w.DueAt, c.w.Due+1
		evidence = fmt.Sprintf("at %v it still waited, long after %v had reached revision %d", at, c.w.Node, c.w.Due)
	}
	// A watch that skips a compacted range may happen to miss the compaction's own revision first, but it misses more.
	alone := !slices.ContainsFunc(missing, func(m *api.Event) bool { return m.Mod != e.Mod && m.Mod < next })
	var compaction int64
	for _, candidate := range c.compacted.candidates {
		if !candidate.at.before(at) {
			continue
		}
		if alone && candidate.revision == e.Mod {
			kind, compaction = watchMissesAtWindow, e.Mod
			break
		}
		// A watch that began behind a compaction must be canceled, wherever its first event lies.
		if candidate.revision >= e.Mod || candidate.revision > c.first && c.firstReceived() >= e.Mod {
			kind, compaction = watchSkipsCompacted, max(compaction, candidate.revision)
		}
	}
	if compaction > 0 {
		evidence += fmt.Sprintf(", and the store had been compacted at revision %d", compaction)
	}
	return c.because(c.found(kind, at, e.Mod, "never received %v", e), "%s", evidence)
}

// firstReceived returns the revision of the watch's first event. Without one, that lies beyond all revisions.
func (c *watchChecker) firstReceived() int64 {
	first, _ := c.passing(0)
	return cmp.Or(first, math.MaxInt64)
}

// passing returns the first revision from a given one on that the watch received, and when. It is 0 if there is none.
func (c *watchChecker) passing(revision int64) (int64, Moment) {
	for _, m := range c.w.Messages {
		for _, e := range m.Events {
			if e.Mod >= revision {
				return e.Mod, m.Moment
			}
		}
	}
	return 0, Moment{}
}

func (c *watchChecker) checkProgress() {
	var reached int64
	for i, m := range c.w.Messages {
		if n := len(m.Events); n > 0 {
			reached = max(reached, m.Events[n-1].Mod)
		}
		if !m.IsProgress() {
			continue
		}
		var f *finding
		switch pending := c.undelivered(i); {
		case m.Revision < c.w.Start-1:
			f = c.because(c.found(progressBeforeStart, m.Moment, m.Revision,
				"starts at revision %d, but was notified of progress to revision %d",
				c.w.Start, m.Revision), "the notification arrived at %v", m.Moment)
		case pending != nil:
			f = c.because(c.found(progressEarly, m.Moment, m.Revision,
				"was notified of progress to revision %d before it received %v",
				m.Revision, pending), "the notification arrived at %v", m.Moment)
		case m.Revision < reached:
			f = c.because(c.found(progressGoesBack, m.Moment, m.Revision,
				"was notified of progress to revision %d after revision %d",
				m.Revision, reached), "the notification arrived at %v", m.Moment)
		default:
			reached = m.Revision
			continue
		}
		if c.predatesWatch(m) {
			f.Kind = progressForNewWatch
			f.Fields.OtherText += ", and answers a request that preceded the watch"
		}
		c.report(f)
		return
	}
}

// predatesWatch reports whether a notification answers a request that etcd handled before it created the watch. A
// stream's requests are handled in order, so the answer to a later one cannot have an older revision than the creation.
func (c *watchChecker) predatesWatch(m Message) bool {
	asked := c.w.ProgressAsked
	return m.ID == api.AllWatches && (asked.Seq == 0 || m.before(asked) || m.Revision < c.w.Messages[0].Revision)
}

// undelivered returns an event that a progress notification covers, but that had not arrived before it, or nil.
func (c *watchChecker) undelivered(notification int) *api.Event {
	m := c.w.Messages[notification]
	for _, e := range c.expected(m.Revision) {
		if at, ok := c.received[changeOf(e)]; !ok || m.before(at) {
			return e
		}
	}
	for _, next := range c.w.Messages[notification:] {
		if len(next.Events) > 0 {
			if e := &next.Events[0].Event; e.Mod <= m.Revision {
				return e
			}
			break
		}
	}
	return nil
}
