package check

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"raftsim/internal/failure"
	"raftsim/internal/hosts/etcd/api"
	"raftsim/internal/util/etcdwatch"
)

func changeOf(e *api.Event) etcdwatch.Change { return etcdwatch.Change{Revision: e.Mod, Key: e.Key} }

// delivery returns the watch as the model of etcd's guarantees sees it.
func (w *Watch) delivery() *etcdwatch.Watch {
	responses := make([]etcdwatch.Response, len(w.Messages))
	for i, m := range w.Messages {
		responses[i] = etcdwatch.Response{Notifies: m.IsProgress(), Progress: m.Revision}
		for k := range m.Events {
			responses[i].Changes = append(responses[i].Changes, changeOf(&m.Events[k].Event))
		}
	}
	return etcdwatch.New(w.Start, responses)
}

// watchChecker checks one watch.
type watchChecker struct {
	*checker
	w *Watch
	// first is the lowest revision that the watch must receive, and last the highest that it has received.
	first, last int64
	delivery    *etcdwatch.Watch
}

func (c *checker) checkWatches() {
	for _, w := range c.Watches {
		if len(w.Messages) == 0 {
			continue
		}
		wc := watchChecker{
			checker: c, w: w, first: cmp.Or(w.Start, w.Messages[0].Revision+1), delivery: w.delivery(),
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
	b, misplaced := c.delivery.First(etcdwatch.Repeated, etcdwatch.BeforeStart, etcdwatch.Disordered, etcdwatch.Split)
	for k, m := range c.w.Messages {
		for i := range m.Events {
			if misplaced && b.Response == k && b.Event == i {
				return c.misplaced(b)
			}
			e := &m.Events[i]
			if f := c.wrongEvent(m, e); f != nil {
				return f
			}
			c.checkPrevious(m, e)
			// The header of the first response may be newer than the start of a watch without a start revision.
			c.first, c.last = min(c.first, e.Mod), e.Mod
		}
		if needed := max(c.w.Start, c.last+1); m.CompactRevision > 0 && m.CompactRevision <= needed && needed > 1 {
			return c.because(c.found(watchCanceled, m.Moment, needed, "was canceled for the compaction at revision %d",
				m.CompactRevision), "it needed nothing before revision %d", needed)
		}
	}
	return nil
}

// misplaced describes an event that arrived at the wrong point.
func (c *watchChecker) misplaced(b etcdwatch.Breach) *finding {
	m := c.w.Messages[b.Response]
	switch e := &m.Events[b.Event].Event; b.Rule {
	case etcdwatch.Repeated:
		first, _ := c.delivery.Arrival(changeOf(e))
		return c.because(c.found(watchRepeats, m.Moment, e.Mod, "received %v twice", e),
			"the event arrived at %v, and again at %v, after revision %d", c.w.Messages[first].Moment, m.Moment, c.last)
	case etcdwatch.BeforeStart:
		return c.because(c.found(watchEarlyEvent, m.Moment, e.Mod,
			"starts at revision %d, but received %v", c.w.Start, e),
			"the event arrived at %v", m.Moment)
	case etcdwatch.Disordered:
		return c.because(c.found(watchDisordered, m.Moment, e.Mod,
			"received revision %d after revision %d", e.Mod, c.last),
			"%v arrived at %v", e, m.Moment)
	default:
		return c.because(c.found(watchSplits, m.Moment, e.Mod, "received revision %d in two responses", e.Mod),
			"the second arrived at %v with %v", m.Moment, e)
	}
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
		return c.delivery.Delivered(changeOf(e), len(c.w.Messages))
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
	b, broken := c.delivery.First(etcdwatch.ProgressBeforeStart, etcdwatch.ProgressGoesBack)
	var overtaken *api.Event
	if late, ok := c.delivery.First(etcdwatch.Overtaken); ok {
		overtaken = &c.w.Messages[late.Response].Events[late.Event].Event
	}
	for i, m := range c.w.Messages {
		if !m.IsProgress() {
			continue
		}
		var f *finding
		breaks := broken && b.Response == i
		switch pending := c.undelivered(i, overtaken); {
		case breaks && b.Rule == etcdwatch.ProgressBeforeStart:
			f = c.because(c.found(progressBeforeStart, m.Moment, m.Revision,
				"starts at revision %d, but was notified of progress to revision %d",
				c.w.Start, m.Revision), "the notification arrived at %v", m.Moment)
		case pending != nil:
			f = c.because(c.found(progressEarly, m.Moment, m.Revision,
				"was notified of progress to revision %d before it received %v",
				m.Revision, pending), "the notification arrived at %v", m.Moment)
		case breaks:
			f = c.because(c.found(progressGoesBack, m.Moment, m.Revision,
				"was notified of progress to revision %d after revision %d",
				m.Revision, max(b.Last, b.Progress)), "the notification arrived at %v", m.Moment)
		default:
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
// overtaken is the first event that arrived after any notification that covers it. The log may not know that event.
func (c *watchChecker) undelivered(notification int, overtaken *api.Event) *api.Event {
	through := c.w.Messages[notification].Revision
	covered := c.expected(through)
	if overtaken != nil && overtaken.Mod <= through {
		covered = append(covered, overtaken)
	}
	for _, e := range covered {
		if !c.delivery.Delivered(changeOf(e), notification) {
			return e
		}
	}
	return nil
}
