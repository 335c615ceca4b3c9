package scenarios

import (
	"fmt"

	"raftsim/scenarios/script"
	"raftsim/scenarios/tell"
	"raftsim/sim"
)

// ErrNoTrace says that a file is not the trace of a run.
var ErrNoTrace = tell.ErrNoTrace

// TraceHead is how the trace of a run begins: with all that it takes to play the run again. Mutant is "" for the shipped core,
// by the version of what plays it.
func (f File) TraceHead(seed uint64, mutant, by string) string {
	return f.TraceHeadOf(seed, Options{Mutant: mutant}, by)
}

// TraceHeadOf is TraceHead for a run with these options, which say what was under test.
func (f File) TraceHeadOf(seed uint64, o Options, by string) string {
	text := f.Source
	if text == nil {
		text = script.Format(f.For(o.Subject, seed))
	}
	head := tell.TraceHead{Source: f.Path, Text: text, Seed: seed, Mutant: o.Mutant, By: by}
	if o.Subject != nil {
		head.Subject = o.Subject.String()
	}
	return head.String()
}

// TraceLine is the line of an event.
func TraceLine(e *sim.Event) string { return tell.TraceLine(e) }

// TraceEnd is how the trace of a run ends.
func TraceEnd(r *Result) string { return tell.TraceEnd(r) }

// Trace is a trace that is being read.
type Trace struct {
	// File is the scenario of the run, under the trace's own path. Seed and Mutant are those it was played with.
	File   File
	Seed   uint64
	Mutant string
	// Subject names the Raft that it was played with and its version, "" for the one that ships.
	Subject string
	// By is the version that wrote it, Source where the scenario was then.
	By, Source string

	trace *tell.Trace
}

// OpenTrace opens a trace and reads its head. The error is [ErrNoTrace] where there is no such file, or it is another, which has then
// not been read to an end. The trace is to be closed.
func OpenTrace(path string) (*Trace, error) {
	t, err := tell.OpenTrace(path)
	if err != nil {
		return nil, err
	}
	f, err := Parse(t.Source+" in "+path, t.Text)
	if err != nil {
		t.Close()
		return nil, fmt.Errorf("cannot read the scenario in this trace from raftsim %s:\n%w", t.By, err)
	}
	f.Path = path
	return &Trace{File: f, Seed: t.Seed, Mutant: t.Mutant, Subject: t.Subject, By: t.By, Source: t.Source, trace: t}, nil
}

// Close closes the file.
func (t *Trace) Close() { t.trace.Close() }

// Verify plays the run and sees that it is the one that was written down, event by event. It reads the trace to its end, so that it can be
// called once. The error says where they part, or that the trace is cut short. By is the version of this raftsim.
func (t *Trace) Verify(o Options, by string) error { return t.trace.Verify(o, by, t.File.with(t.Seed)) }
