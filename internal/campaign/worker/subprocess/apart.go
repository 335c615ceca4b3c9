// Package subprocess executes runs in subprocesses, so that a subject that hangs or crashes its process fails one run
// instead of the whole sweep.
//
// A worker is the same program, started with [Variable] set, which makes it call [Serve].
package subprocess

import (
	"bytes"
	"errors"
	"os/exec"
	"sync"

	"raftsim/checker"
	"raftsim/internal/campaign/worker"
	"raftsim/internal/engine/availability"
	"raftsim/internal/engine/outage"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// Variable is the environment variable that marks a worker process.
const Variable = "RAFTSIM_PLAYER"

// Players is a pool of worker processes, one per concurrent run.
type Players struct {
	under *subject.Subject
	start func() *exec.Cmd

	mu   sync.Mutex
	idle []*player
}

// New returns an empty worker pool for a subject. start creates the worker command; nil re-executes this program.
func New(under *subject.Subject, start func() *exec.Cmd) *Players {
	if start == nil {
		start = func() *exec.Cmd { return worker.Self() }
	}
	return &Players{under: under, start: start}
}

const role worker.Role[question, answer] = Variable

// player is one worker process.
type player = worker.Client[question, answer]

// question is what a player is asked: a run.
type question struct {
	Path      string
	Source    []byte
	Seed      uint64
	Without   string
	Unwatched []string
	Budget    int
	States    bool
	Continue  []string
	Failure   string
	Shipped   verdict.Shipped
	// Limit, if positive, makes the worker abandon the run once it has continued after that many failures. The answer
	// then has only Result.Others.
	Limit int
}

// answer is what came of it.
type answer struct {
	Result  scenarios.Result
	History []byte
	States  []uint64
	Outages *outage.Report `json:",omitempty"`

	Availability *availability.Summary `json:",omitempty"`
	// Last is set if the run is still stuck in the worker, which must not be used again.
	Last bool
}

// Play implements [scenarios.Options].Elsewhere.
func (p *Players) Play(path string, source []byte, seed uint64, o scenarios.Options) scenarios.Result {
	q := question{Path: path, Source: source, Seed: seed, Without: o.Without, Unwatched: o.Unwatched, Budget: o.HistoryBudget, States: o.Abstract != nil}
	q.Continue, q.Failure, q.Shipped = o.Continue, o.Failure, verdict.ShippedOf(&o)
	w := p.take()
	defer p.give(w)
	a, err := w.CallUnless(o.Canceled, q)
	if errors.Is(err, worker.ErrCanceled) {
		return scenarios.Result{File: path, Seed: seed, Verdict: scenarios.Stopped, History: &checker.History{}}
	}
	var exit *worker.ExitError
	if errors.As(err, &exit) {
		r := p.fatal(exit, &q)
		if len(q.Continue) > 0 { // the exit may be known, and must not hide the failures before it
			addEarlier(&r, earlierFailures(w, q))
		}
		return r
	}
	if err != nil {
		detail := "cannot run it in a worker process: " + err.Error()
		return scenarios.Result{File: path, Seed: seed, Verdict: scenarios.Error, Detail: detail}
	}
	r := &a.Result
	verdict.SetOutages(r, a.Outages)
	verdict.SetAvailability(r, a.Availability)
	r.History = &checker.History{}
	if len(a.History) > 0 {
		if h, err := checker.ReadHistory(bytes.NewReader(a.History)); err == nil {
			r.History = h
		}
	}
	for _, s := range a.States {
		o.Abstract(s)
	}
	if a.Last {
		w.Close()
	}
	return *r
}

// earlierFailures returns the failures of a run that kills its worker. It repeats the run up to each of them in turn.
func earlierFailures(w *player, q question) (found []verdict.Failure) {
	for q.Limit = 1; ; q.Limit++ {
		a, err := w.Call(q)
		w.Close()
		if err != nil || len(a.Result.Others) != q.Limit {
			return found
		}
		found = a.Result.Others
	}
}

// addEarlier adds the failures that preceded a hang or an exit to its result.
func addEarlier(r *scenarios.Result, earlier []verdict.Failure) {
	r.ID = r.Property + "/" + r.Code
	for _, f := range earlier {
		f.Selector = f.ID
		r.After, r.Others = append(r.After, f.ID), append(r.Others, f)
	}
}

// fatal returns the result of a run that killed its worker.
func (p *Players) fatal(exit *worker.ExitError, q *question) scenarios.Result {
	r := scenarios.Result{
		File: q.Path, Seed: q.Seed, Verdict: scenarios.Violation, Property: script.NoPanic, Fatal: true, History: &checker.History{},
		Detail: p.under.Lost(exit.Status), Stack: exit.Crash,
		Code: failure.ProcessExit.Code, Fields: failure.Fields{Reason: exit.Status, Text: p.under.Lost(exit.Status)},
	}
	if f, err := q.file(); err == nil {
		sc := f.With(q.Seed)
		r.Scenario, r.Generator = sc.Name, sc.Generator()
	}
	return r
}

func (p *Players) take() *player {
	p.mu.Lock()
	defer p.mu.Unlock()
	if n := len(p.idle); n > 0 {
		w := p.idle[n-1]
		p.idle = p.idle[:n-1]
		return w
	}
	return role.Client(p.start)
}

func (p *Players) give(w *player) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.idle = append(p.idle, w)
}

// Close stops the idle workers.
func (p *Players) Close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, w := range p.idle {
		w.Close()
	}
	p.idle = nil
}
