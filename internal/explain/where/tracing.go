package where

import (
	"cmp"
	"fmt"
	"path"
	"slices"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/explain/recording"
	"raftsim/internal/linux/source"
	"raftsim/raft"
	"raftsim/raft/replica"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

// A trap costs about as much as a system call that stops the process, so only a few steps are traced.
const (
	// maxRepeats bounds the reports of one site in a step, and maxHits those of all sites.
	maxRepeats, maxHits = 64, 50_000
	// maxCompared bounds the steps that are compared with one, and maxComparedHits the reports of all such steps.
	maxCompared, maxComparedHits = 32, 30_000
)

// Observed returns a subject whose native programs report to an observer.
func Observed(under *subject.Subject, o source.Observer) *subject.Subject {
	observed, boot := *under, under.Boot
	observed.Boot = func(id raft.NodeID, env replica.Env, options replica.Options) (replica.Process, error) {
		if store, ok := env.(source.Store); ok {
			source.Attach(store, o)
		}
		return boot(id, env, options)
	}
	return &observed
}

// hit is one execution of a site.
type hit struct {
	table *source.Table
	site  int
	task  uint64
}

// window is a step that is traced. One that is only compared needs each site once.
type window struct {
	*step
	firstID, lastID   uint64
	compared, entered bool
	hits              []hit
	truncated         bool
}

// nodeTrace is the state of one node.
type nodeTrace struct {
	open []*window
	// round counts the windows that have been opened, and repeats the hits of each site in the latest.
	round   uint64
	repeats map[hit]int
	// hasLines is set once a program has had a table. reason says why the latest other program has none.
	hasLines bool
	reason   string
}

// tracing collects the hits of a repeated run.
type tracing struct {
	// windows is sorted by the first event. Those from next on have not been reached.
	windows, focus []*window
	next           int
	nodes          [sim.MaxNodes + 1]nodeTrace
	comparedHits   int
	python         bool
}

func newTracing(all *steps, focus []*step) *tracing {
	t := &tracing{}
	add := func(s *step, compared bool) {
		first, last := all.Events[s.first].ID, all.Events[s.last].ID
		t.windows = append(t.windows, &window{step: s, firstID: first, lastID: last, compared: compared})
	}
	for _, s := range focus {
		add(s, false)
	}
	t.focus = slices.Clone(t.windows)
	for i, s := range focus {
		if !slices.ContainsFunc(focus[:i], func(o *step) bool { return o.kind == s.kind }) {
			for _, other := range all.comparable(s.kind, focus) {
				add(other, true)
			}
		}
	}
	slices.SortStableFunc(t.windows, func(a, b *window) int { return cmp.Compare(a.firstID, b.firstID) })
	return t
}

// variant separates the steps of one kind that are likely to take different paths.
type variant struct{ rejected, refused, hasEntries, newTerm bool }

// comparable returns the other steps of a kind. If they are too many, it takes turns among their variants.
func (s *steps) comparable(k kind, focus []*step) (chosen []*step) {
	var others []*step
	rank, counts, terms := map[*step]int{}, map[variant]int{}, map[raft.NodeID]raft.Term{}
	for _, o := range s.all {
		var v variant
		if t := o.transmission; t != nil {
			v = variant{t.Rejected, o.reply != nil && o.reply.Rejected, t.Append.End > t.Append.Prev, t.Term > terms[o.node]}
			terms[o.node] = max(terms[o.node], t.Term)
		}
		if o.kind == k && !slices.ContainsFunc(focus, o.overlaps) {
			others, rank[o] = append(others, o), counts[v]
			counts[v]++
		}
	}
	slices.SortStableFunc(others, func(a, b *step) int { return cmp.Compare(rank[a], rank[b]) })
	return others[:min(len(others), maxCompared)]
}

// run repeats the run. It returns the reason why the hits cannot be used, or "".
func (t *tracing) run(r *Run) string {
	recorder := recording.NewRecorder(recording.Keep{From: 1, To: 1})
	recorder.Group = r.Result.Fields.RaftGroup
	o := recorder.Listen(r.Options)
	o.Subject, o.Trace = Observed(o.Subject, t.observe), t.before
	if r.Result.Verdict == verdict.Stopped {
		o.StopAtEvent = r.Result.Events
	}
	result := r.Repeat(o)
	switch {
	case result.Fingerprint == r.Result.Fingerprint:
		return ""
	case !t.python:
		return "the run differs when it is repeated with line traps; the program may not be deterministic"
	case result.Events != r.Result.Events || !sameMessages(recorder.Traffic, r.Recording.Traffic):
		return "the nodes send other messages when Python traces their lines"
	}
	return ""
}

// sameMessages ignores times, which a few further system calls shift. Without messages, nothing shows that runs agree.
func sameMessages(a, b []recording.Transmission) bool {
	return len(a) > 0 && slices.EqualFunc(a, b, func(x, y recording.Transmission) bool {
		x.Event, x.At = y.Event, y.At
		return x == y
	})
}

// before opens and closes the windows of an event.
func (t *tracing) before(e *sim.Event) {
	id := uint64(e.ID)
	for i := range t.nodes {
		n := &t.nodes[i]
		n.open = slices.DeleteFunc(n.open, func(w *window) bool { return w.lastID < id })
	}
	for ; t.next < len(t.windows) && t.windows[t.next].firstID <= id; t.next++ {
		if w := t.windows[t.next]; !w.compared || t.comparedHits < maxComparedHits {
			n := &t.nodes[w.node]
			w.entered, n.open, n.repeats = true, append(n.open, w), map[hit]int{}
			n.round++
		}
	}
}

func (t *tracing) observe(node int, p source.Program) source.Listener {
	n := &t.nodes[node]
	if p.Table == nil {
		n.reason = fmt.Sprintf("%s %v", path.Base(p.Path), p.Err)
		return nil
	}
	n.hasLines, t.python = true, t.python || p.Table.Language == source.Python
	return &listener{t, n, p.Table}
}

// listener is the [source.Listener] of one process.
type listener struct {
	tracing *tracing
	node    *nodeTrace
	table   *source.Table
}

func (*listener) Wants(int) bool { return true }

func (l *listener) Round() uint64 {
	if len(l.node.open) == 0 {
		return 0
	}
	return l.node.round
}

func (l *listener) Hit(site int, task uint64) (again bool) {
	n, key := l.node, hit{table: l.table, site: site}
	if len(n.open) == 0 {
		return false
	}
	n.repeats[key]++
	repeats := n.repeats[key]
	for _, w := range n.open {
		switch {
		case w.compared && repeats == 1:
			w.hits = append(w.hits, key)
			l.tracing.comparedHits++
		case w.compared:
		case repeats <= maxRepeats && len(w.hits) < maxHits:
			w.hits, again = append(w.hits, hit{l.table, site, task}), true
		default:
			w.truncated = true
		}
	}
	return again
}

// usual returns the lines that ran in the compared steps of a kind, and the number of those steps.
func (t *tracing) usual(k kind) (lines map[source.Line]bool, count int) {
	lines = map[source.Line]bool{}
	for _, w := range t.windows {
		if w.compared && w.entered && w.kind == k && len(w.hits) > 0 {
			count++
			for _, h := range w.hits {
				lines[h.table.LineOf(h.site)] = true
			}
		}
	}
	return lines, count
}

// whyEmpty says why a step has no lines.
func (t *tracing) whyEmpty(s *Step) string {
	if n := &t.nodes[s.Node]; !n.hasLines {
		return cmp.Or(n.reason, s.Node.String()+" has started no program")
	}
	return fmt.Sprintf("%s in %s, but only in libraries and generated code", s.Text, s.events())
}
