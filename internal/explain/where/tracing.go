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

// window is a step with the IDs of its events.
type window struct {
	*step
	firstID, lastID uint64
	// hits and truncated are set by a [pathCollector].
	hits      []hit
	truncated bool
}

func (s *steps) windowOf(one *step) *window {
	return &window{step: one, firstID: s.Events[one.first].ID, lastID: s.Events[one.last].ID}
}

// hit is one execution of a site.
type hit struct {
	table       *source.Table
	site        int
	task, event uint64
}

// collector receives the hits within the windows of a run.
type collector interface {
	// wants reports whether a site still needs a trap.
	wants(table *source.Table, site int) bool
	// collect reports whether the site should be reported again before the next window opens. repeats counts its hits
	// since the latest one did.
	collect(open []*window, h hit, repeats int) (again bool)
	// finished reports whether the run is of no interest from an event on.
	finished(event uint64) bool
}

// both lets two collectors share a run.
type both [2]collector

func (b both) wants(table *source.Table, site int) bool {
	return b[0].wants(table, site) || b[1].wants(table, site)
}

func (b both) collect(open []*window, h hit, repeats int) bool {
	first, second := b[0].collect(open, h, repeats), b[1].collect(open, h, repeats)
	return first || second
}

func (b both) finished(event uint64) bool { return b[0].finished(event) && b[1].finished(event) }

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

// tracing is one repetition of a run. A trap costs about as much as a system call that stops the process, so traps are
// set only when a window opens.
type tracing struct {
	collector
	// ahead holds the windows that have not been reached, by their first events.
	ahead  []*window
	nodes  [sim.MaxNodes + 1]nodeTrace
	event  uint64
	python bool
}

// repeat runs again with some windows. mismatch is the reason why the hits cannot be used, or "".
func (r *Run) repeat(windows []*window, c collector) (t *tracing, mismatch string) {
	t = &tracing{collector: c, ahead: slices.Clone(windows)}
	slices.SortStableFunc(t.ahead, func(a, b *window) int { return cmp.Compare(a.firstID, b.firstID) })
	recorder := recording.NewRecorder(recording.Keep{From: 1, To: 1})
	recorder.Group = r.Result.Fields.RaftGroup
	o := recorder.Listen(r.Options)
	record := o.Each
	o.Subject = Observed(o.Subject, t.observe)
	o.Each = func(run *verdict.Run, e *sim.Event) {
		record(run, e)
		t.before(uint64(e.ID))
		if c.finished(t.event) {
			run.World().Stop()
		}
	}
	if r.Result.Verdict == verdict.Stopped {
		o.StopAtEvent = r.Result.Events
	}
	switch result := r.Repeat(o); {
	case result.Fingerprint == r.Result.Fingerprint || c.finished(t.event):
	case !t.python:
		return t, "the run differs when it is repeated with line traps; the program may not be deterministic"
	case result.Events != r.Result.Events || !sameMessages(recorder.Traffic, r.Recording.Traffic):
		return t, "the nodes send other messages when Python traces their lines"
	}
	return t, ""
}

// sameMessages ignores times, which a few further system calls shift. Without messages, nothing shows that runs agree.
func sameMessages(a, b []recording.Transmission) bool {
	return len(a) > 0 && slices.EqualFunc(a, b, func(x, y recording.Transmission) bool {
		x.Event, x.At = y.Event, y.At
		return x == y
	})
}

// before opens and closes the windows of an event.
func (t *tracing) before(event uint64) {
	t.event = event
	for i := range t.nodes {
		n := &t.nodes[i]
		n.open = slices.DeleteFunc(n.open, func(w *window) bool { return w.lastID < event })
	}
	for ; len(t.ahead) > 0 && t.ahead[0].firstID <= event; t.ahead = t.ahead[1:] {
		n := &t.nodes[t.ahead[0].node]
		n.open, n.repeats = append(n.open, t.ahead[0]), map[hit]int{}
		n.round++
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

func (l *listener) Wants(site int) bool { return l.tracing.wants(l.table, site) }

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
	return l.tracing.collect(n.open, hit{l.table, site, task, l.tracing.event}, n.repeats[key])
}

// whyEmpty says why a step has no lines.
func (t *tracing) whyEmpty(s *Step) string {
	if n := &t.nodes[s.Node]; !n.hasLines {
		return cmp.Or(n.reason, s.Node.String()+" has started no program")
	}
	return fmt.Sprintf("%s in %s, and ran no code outside libraries and generated files", s.Text, s.events())
}
