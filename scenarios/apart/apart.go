// Package apart plays runs in other processes. A Raft under test that never returns, or that takes its process down with it, then costs
// one run and not the sweep.
//
// The other process is the same program, told by [Variable] in its environment to [Serve].
package apart

import (
	"bytes"
	"errors"
	"os/exec"
	"sync"

	"raftsim/checker"
	"raftsim/scenarios"
	"raftsim/scenarios/internal/worker"
	"raftsim/scenarios/script"
	"raftsim/scenarios/subject"
)

// Variable is the environment variable that makes a program serve.
const Variable = "RAFTSIM_PLAYER"

// Players are processes that play runs. As many are started as play at once.
type Players struct {
	under *subject.Subject
	start func() *exec.Cmd

	mu   sync.Mutex
	idle []*player
}

// New returns players for a subject, of which none has been started. Start makes the command that becomes one of them, to which the variable is
// added; nil starts this program again.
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
}

// answer is what came of it.
type answer struct {
	Result  scenarios.Result
	History []byte
	States  []uint64
	// Last is set if the run is still stuck in the worker, which must not be used again.
	Last bool
}

// Play implements [scenarios.Options].Elsewhere.
func (p *Players) Play(path string, source []byte, seed uint64, o scenarios.Options) scenarios.Result {
	q := question{Path: path, Source: source, Seed: seed, Without: o.Without, Unwatched: o.Unwatched, Budget: o.HistoryBudget, States: o.Abstract != nil}
	w := p.take()
	defer p.give(w)
	a, err := w.Call(q)
	var exit *worker.ExitError
	if errors.As(err, &exit) {
		return p.fatal(exit, &q)
	}
	if err != nil {
		detail := "cannot run it in a worker process: " + err.Error()
		return scenarios.Result{File: path, Seed: seed, Verdict: scenarios.Error, Detail: detail}
	}
	r := &a.Result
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

// fatal returns the result of a run that killed its worker.
func (p *Players) fatal(exit *worker.ExitError, q *question) scenarios.Result {
	r := scenarios.Result{
		File: q.Path, Seed: q.Seed, Verdict: scenarios.Violation, Property: script.NoPanic, Fatal: true, History: &checker.History{},
		Detail: p.under.Lost(exit.Status), Stack: exit.Crash,
	}
	if f, err := q.file(); err == nil {
		r.Scenario = f.With(q.Seed).Name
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

// Close ends the processes that wait for a run.
func (p *Players) Close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, w := range p.idle {
		w.Close()
	}
	p.idle = nil
}
