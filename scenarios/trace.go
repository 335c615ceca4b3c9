package scenarios

import (
	"fmt"

	"raftsim/internal/explain"
	"raftsim/internal/generate/testname"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/sim"
)

// ErrNoTrace is returned for a file that is not a trace.
var ErrNoTrace = explain.ErrNoTrace

// TraceHead returns a trace header, which holds everything needed to replay the run. mutant is "" for the unmodified
// core, and by is the raftsim version.
func (f File) TraceHead(seed uint64, mutant, by string) string {
	return f.TraceHeadOf(seed, Options{Mutant: mutant}, by)
}

// TraceHeadOf is like TraceHead, taking the subject from the options.
func (f File) TraceHeadOf(seed uint64, o Options, by string) string {
	text := f.Source
	if text == nil {
		text = script.Format(f.For(o.Subject, seed))
	}
	head := explain.TraceHead{Source: f.Path, Text: text, Seed: seed, Mutant: o.Mutant, By: by}
	head.Failure, head.Continue = o.Failure, o.Continue
	if !o.Subject.Capabilities().Has(capability.Reference) {
		head.Subject = o.Subject.String()
	}
	return head.String()
}

// TraceLine formats an event for a trace.
func TraceLine(e *sim.Event) string { return explain.TraceLine(e) }

// TraceEnd returns a trace's footer.
func TraceEnd(r *Result) string { return explain.TraceEnd(r) }

// Trace is an open trace file.
type Trace struct {
	// File is the recorded scenario, with the trace's path. Seed and Mutant are the recorded run parameters.
	File   File
	Seed   uint64
	Mutant string
	// Subject is the name and version of the Raft under test, or "" for the built-in Raft.
	Subject string
	// By is the raftsim version that wrote the trace, and Source the scenario's original path.
	By, Source string
	// Failure and Continue are the recorded run's [Options] of those names.
	Failure  string
	Continue []string

	trace *explain.Trace
}

// OpenTrace opens a trace and reads its header. It returns [ErrNoTrace] if the file is missing or is not a trace. The
// caller must close the trace.
func OpenTrace(path string) (*Trace, error) {
	t, err := explain.OpenTrace(path)
	if err != nil {
		return nil, err
	}
	f, err := Parse(t.Source+" in "+path, t.Text)
	if err != nil {
		t.Close()
		return nil, fmt.Errorf("cannot read the scenario in this trace from raftsim %s:\n%w", t.By, err)
	}
	f.shared = f.shippedPath(testname.Of(t.Source)) != ""
	f.Path, f.tracedFrom = path, t.Source
	return &Trace{
		File: f, Seed: t.Seed, Mutant: t.Mutant, Subject: t.Subject, By: t.By, Source: t.Source, Failure: t.Failure,
		Continue: t.Continue, trace: t,
	}, nil
}

// Close closes the file.
func (t *Trace) Close() { t.trace.Close() }

// Verify replays the run and compares it with the trace, event by event. It consumes the trace. The error describes the
// first difference or a truncated trace. by is the current raftsim version.
func (t *Trace) Verify(o Options, by string) error { return t.trace.Verify(o, by, t.File.with(t.Seed)) }
