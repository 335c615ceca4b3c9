package formats

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"strings"

	"raftsim/internal/util/etcdwatch"
)

// etcdWatch is one watch of client-N/watch.json, with everything that it received.
type etcdWatch struct {
	Request struct {
		Key        string
		Revision   int64
		WithPrefix bool
	}
	Responses []struct {
		Events           []etcdEvent
		IsProgressNotify bool
		Revision         int64
	}

	file string
	line int
}

type etcdEvent struct {
	Type, Key string
	Value     etcdValue
	Revision  int64
	IsCreate  bool
	PrevValue *etcdKeyValue
}

func (e *etcdEvent) String() string {
	if e.Type == etcdDelete {
		return fmt.Sprintf("the deletion of %q at revision %d", e.Key, e.Revision)
	}
	return fmt.Sprintf("the put of %v to %q at revision %d", e.Value, e.Key, e.Revision)
}

func (w *etcdWatch) setPosition(file string, line int) { w.file, w.line = file, line }

func (w *etcdWatch) validate() error {
	for _, response := range w.Responses {
		for _, e := range response.Events {
			if e.Type != etcdPut && e.Type != etcdDelete {
				return fmt.Errorf("event type %q is unknown, want %s or %s", e.Type, etcdPut, etcdDelete)
			}
			if e.Revision < 1 || e.Revision > maxRevision {
				return fmt.Errorf("an event has revision %d, want 1 to %d", e.Revision, maxRevision)
			}
		}
	}
	return nil
}

func (w *etcdWatch) covers(key string) bool {
	return key == w.Request.Key || w.Request.WithPrefix && strings.HasPrefix(key, w.Request.Key)
}

// WatchViolation describes a watch in an etcd report that breaks one of etcd's documented guarantees.
type WatchViolation struct {
	// Code names the guarantee: ordered, unique, atomic, bookmarkable, resumable or reliable. It is wrong-event for an
	// event that contradicts the requests or another watch.
	Code string
	// Detail is a one-line description with the watch's file and line.
	Detail string
}

func (w *etcdWatch) violation(code, format string, args ...any) *WatchViolation {
	what := fmt.Sprintf(format, args...)
	return &WatchViolation{code, fmt.Sprintf("the watch of %q (%s:%d) %s", w.Request.Key, w.file, w.line, what)}
}

func (e *etcdEvent) id() etcdwatch.Change { return etcdwatch.Change{Revision: e.Revision, Key: e.Key} }

// delivery returns the watch as the model of etcd's guarantees sees it.
func (w *etcdWatch) delivery() *etcdwatch.Watch {
	responses := make([]etcdwatch.Response, len(w.Responses))
	for i, r := range w.Responses {
		responses[i] = etcdwatch.Response{Notifies: r.IsProgressNotify, Progress: r.Revision}
		for _, e := range r.Events {
			responses[i].Changes = append(responses[i].Changes, e.id())
		}
	}
	return etcdwatch.New(w.Request.Revision, responses)
}

// watchChecker compares watches with the changes that an acknowledged write or any watch proves.
type watchChecker struct {
	*etcdIndex
	changes map[etcdwatch.Change]*etcdEvent
	// ordered holds the same changes, sorted by revision and key.
	ordered []*etcdEvent
	// marksCreation is set if the report has the IsCreate field, which older ones lack.
	marksCreation bool
}

// checkWatches returns the first violation, or nil.
func (x *etcdIndex) checkWatches(watches []*etcdWatch) *WatchViolation {
	c := watchChecker{etcdIndex: x, changes: map[etcdwatch.Change]*etcdEvent{}}
	for _, o := range x.ops {
		steps, results := o.steps()
		for i := range results {
			if s := &steps[i]; s.Type == etcdPut || results[i].Deleted > 0 {
				c.record(&etcdEvent{Type: s.Type, Key: s.key(), Value: s.Put.Value, Revision: o.Output.Revision})
			}
		}
	}
	for _, w := range watches {
		for _, response := range w.Responses {
			c.marksCreation = c.marksCreation || slices.ContainsFunc(response.Events, func(e etcdEvent) bool {
				return e.IsCreate
			})
		}
	}
	for _, w := range watches {
		if v := cmp.Or(w.checkOrder(), c.checkEvents(w)); v != nil {
			return v
		}
	}
	slices.SortFunc(c.ordered, func(a, b *etcdEvent) int {
		return cmp.Or(cmp.Compare(a.Revision, b.Revision), cmp.Compare(a.Key, b.Key))
	})
	for _, w := range watches {
		if v := c.checkComplete(w); v != nil {
			return v
		}
	}
	return nil
}

func (c *watchChecker) record(e *etcdEvent) {
	if c.changes[e.id()] == nil {
		c.changes[e.id()] = e
		c.ordered = append(c.ordered, e)
	}
}

// checkOrder checks the guarantees that need only the watch's own responses.
func (w *etcdWatch) checkOrder() *WatchViolation {
	// ProgressBeforeStart is left out: a report may come from a release that does not guarantee it.
	b, found := w.delivery().First(etcdwatch.Disordered, etcdwatch.Repeated, etcdwatch.Split, etcdwatch.Overtaken,
		etcdwatch.BeforeStart, etcdwatch.ProgressGoesBack)
	if !found {
		return nil
	}
	code, response := b.Rule.Guarantee(), &w.Responses[b.Response]
	if b.Rule == etcdwatch.ProgressGoesBack {
		return w.violation(code, "received a progress notification for revision %d after revision %d",
			response.Revision, max(b.Last, b.Progress))
	}
	switch e := &response.Events[b.Event]; b.Rule {
	case etcdwatch.Disordered:
		return w.violation(code, "received revision %d after revision %d", e.Revision, b.Last)
	case etcdwatch.Repeated:
		return w.violation(code, "received %v twice", e)
	case etcdwatch.Split:
		return w.violation(code, "received revision %d split over two responses", b.Last)
	case etcdwatch.Overtaken:
		return w.violation(code, "received %v after a progress notification for revision %d", e, b.Progress)
	default:
		return w.violation(code, "starts at revision %d, but received %v", w.Request.Revision, e)
	}
}

// checkEvents checks that each event of a watch is a change that happened, and records it.
func (c *watchChecker) checkEvents(w *etcdWatch) *WatchViolation {
	for _, response := range w.Responses {
		for i := range response.Events {
			e := &response.Events[i]
			if !w.covers(e.Key) {
				return w.violation("wrong-event", "received %v, which it does not cover", e)
			}
			if why := cmp.Or(c.contradiction(e), c.wrongPredecessor(e)); why != "" {
				return w.violation("wrong-event", "received %v, but %s", e, why)
			}
			c.record(e)
		}
	}
	return nil
}

// contradiction returns the reason why an event cannot have happened, or "".
func (c *watchChecker) contradiction(e *etcdEvent) string {
	if known := c.changes[e.id()]; known != nil {
		if known.Type != e.Type || known.Value.String() != e.Value.String() {
			return "another response shows " + known.String()
		}
		return ""
	}
	switch k := c.keys[e.Key]; {
	case !c.isGap(e.Revision):
		return "the write that created that revision did not change the key"
	case len(c.revisions) == 0 || e.Revision <= c.revisions[0]:
		return "" // before the recording began
	case k == nil || !k.uncertain || e.Type == etcdPut && k.unknownPuts[e.Value.String()] == 0:
		return "no request can have made that change"
	}
	return ""
}

// wrongPredecessor returns what an event gets wrong about the key's previous state, or "".
func (c *watchChecker) wrongPredecessor(e *etcdEvent) string {
	if c.keys[e.Key] == nil {
		return ""
	}
	before, certain := c.stateAt(e.Key, e.Revision-1)
	if !certain {
		return ""
	}
	want := "(absent)"
	if before.revision != 0 {
		want = versioned(c.keys[e.Key].values[before.revision], before.revision)
	}
	// After a compaction, etcd may omit the previous value.
	if p := e.PrevValue; p != nil && versioned(p.Value.String(), p.ModRevision) != want {
		return fmt.Sprintf("its previous value is %s instead of %s", versioned(p.Value.String(), p.ModRevision), want)
	}
	if c.marksCreation && e.IsCreate != (e.Type == etcdPut && before.revision == 0) {
		return fmt.Sprintf("IsCreate is %t although the previous value is %s", e.IsCreate, want)
	}
	return ""
}

// checkComplete checks that a watch received every change between its start and the last revision that it reached.
func (c *watchChecker) checkComplete(w *etcdWatch) *WatchViolation {
	start, end := w.Request.Revision, int64(0)
	for _, response := range w.Responses {
		for _, e := range response.Events {
			start, end = cmp.Or(start, e.Revision), e.Revision
		}
		if response.IsProgressNotify {
			start, end = cmp.Or(start, response.Revision+1), response.Revision
		}
	}
	delivery := w.delivery()
	first := sort.Search(len(c.ordered), func(i int) bool { return c.ordered[i].Revision >= start })
	for _, e := range c.ordered[first:] {
		if e.Revision > end {
			break
		}
		if w.covers(e.Key) && !delivery.Delivered(e.id(), len(w.Responses)) {
			return w.violation(etcdwatch.Missed.Guarantee(), "reached revision %d without receiving %v", end, e)
		}
	}
	return nil
}
