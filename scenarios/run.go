package scenarios

import (
	"io"

	"raftsim/raft"
	"raftsim/scenarios/judge"
	"raftsim/scenarios/play"
	"raftsim/scenarios/script"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/tell"
	"raftsim/scenarios/tell/report"
	"raftsim/scenarios/watch"
)

// What a run takes and what it comes to is declared in the packages that do the work.
type (
	// Options say how a run is watched and what it runs.
	Options = judge.Options
	// Run is one run of a scenario while it lasts.
	Run = judge.Run
	// Result is what became of one run.
	Result = judge.Result
	// Measurements are the outages and latencies of a run.
	Measurements = judge.Measurements
	// Verdict says how a run ended.
	Verdict = judge.Verdict
	// NodeView is one node's state at a moment, to be printed.
	NodeView = watch.NodeView
	// Started is an entry of the timeline that started in a run.
	Started = play.Started
	// Fault is one kind of fault in a run.
	Fault = play.Fault
	// Meeting is a fault that took effect while something was under way, or two such faults.
	Meeting = play.Meeting
	// StateSet is some of the states of [script.States].
	StateSet = watch.StateSet
	// Observer is a process that shows its state, so that the checker can watch it.
	Observer = subject.Observer
	// Explanation is what led to a violation.
	Explanation = tell.Explanation
	// ExplanationLine is one event of it.
	ExplanationLine = tell.ExplanationLine
	// Difference is the first place where two runs with one seed part.
	Difference = tell.Difference
)

// Verdicts of a run.
const (
	Pass         = judge.Pass
	Violation    = judge.Violation
	Inconclusive = judge.Inconclusive
	Error        = judge.Error
	Stopped      = judge.Stopped
)

const (
	// ExpectedViolation is the property that a run breaks which was to violate another and did not.
	ExpectedViolation = judge.ExpectedViolation
	// NotComeTo is why an entry was not exercised whose time had not come when the run ended.
	NotComeTo = play.NotComeTo
)

// Mirror is a process that stands for one elsewhere, a real node for example. It need only be an [Observer] with the method Shown; package
// subject says what else a process can show.
type Mirror interface {
	Observer
	Status() raft.Status
	Configuration() *raft.Configuration
	Incarnation() raft.Incarnation
	Leader() raft.NodeID
	Entries(lo, hi raft.Index) []raft.Entry
	// Shown says whether anything has been told of the other since it booted. Until then the mirror is not looked at.
	Shown() bool
	// Digest is that of the other's store.
	Digest() uint64
}

// Run plays the scenario with a seed. It does not panic, whatever the process under test does.
func (f File) Run(seed uint64, o Options) Result {
	elapsed := stopwatch()
	var res Result
	if o.Elsewhere != nil && !o.Heard() {
		source := f.Source
		if source == nil && f.Draw == nil {
			source = script.Format(f.For(o.Subject, seed))
		}
		res = o.Elsewhere(f.Path, source, seed, o)
	} else {
		memory := memoryFor(&o)
		res = judge.Scenario(f.Path, f.For(o.Subject, seed), seed, o, memory)
		reuse(memory, &res)
	}
	res.Wall = elapsed()
	return res
}

// with plays the scenario with a seed and the options that are yet to come.
func (f File) with(seed uint64) func(Options) Result {
	return func(o Options) Result { return f.Run(seed, o) }
}

// Explain plays a run and returns what led to its violation, and the zero Explanation when nothing was violated. What it holds in memory is
// bounded however long the run is. The callbacks of o that only listen are not called.
func (f File) Explain(seed uint64, o Options) Explanation {
	o.Log, o.Trace, o.Observe, o.AtEnd, o.Abstract, o.Each = nil, nil, nil, nil, nil, nil
	r := f.Run(seed, o)
	if r.Fatal {
		return Explanation{}
	}
	return f.Again(&r, o).Explain()
}

// Again returns a replay of a run that was played with options, to be told about.
func (f File) Again(r *Result, o Options) *Replay {
	return &Replay{f, o.Subject, tell.Again(f.For(o.Subject, r.Seed), o, f.with(r.Seed), r)}
}

// Replay is a run that is played again, once, for all that is told of it.
type Replay struct {
	file  File
	under *subject.Subject
	*tell.Replay
}

// ReportCommand is a command line that a report names, and what it does.
type ReportCommand = report.Command

// WriteReport writes a page that shows the run in a browser, with commands to go on from there.
func (r *Replay) WriteReport(w io.Writer, commands ...ReportCommand) error {
	return r.Replay.WriteReport(w, r.file.For(r.under, r.Seed()), r.file.Source, commands)
}

// Step is a run at one event, to be compared with the same run of another core.
type Step = tell.Step

// Steps plays a run up to an event and returns its steps.
func (f File) Steps(seed uint64, o Options, to uint64) []Step { return tell.Steps(o, f.with(seed), to) }

// Effects plays a run and says what one of its events did, to be compared with what it does with another core.
func (f File) Effects(seed uint64, o Options, event uint64) []string {
	return tell.Effects(o, f.with(seed), event)
}

// CheckDeterminism plays the scenario twice with a seed and compares the runs event by event. It returns nil when they are the same; else the
// second run is stopped at the first difference. It holds every event of a run as text.
func (f File) CheckDeterminism(seed uint64, o Options) *Difference {
	return tell.CheckDeterminism(o, f.with(seed))
}
