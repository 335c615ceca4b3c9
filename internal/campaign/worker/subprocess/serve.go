package subprocess

import (
	"bytes"
	"context"
	"os"
	"os/signal"
	"runtime/debug"
	"syscall"
	"time"

	"raftsim/checker"
	"raftsim/internal/campaign/guard"
	"raftsim/internal/engine/verdict"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

// Wanted reports whether this process was started as a worker.
func Wanted() bool { return role.Wanted() }

// Serve executes the runs requested on stdin, then exits.
func Serve(under *subject.Subject) { serveProcess(under, guard.Patience) }

func serveProcess(under *subject.Subject, patience time.Duration) {
	signal.Ignore(os.Interrupt, syscall.SIGTERM, syscall.SIGHUP) // the parent ends the runs in progress
	debug.SetMaxStack(mostStack)
	s := &server{under: under, guard: &guard.Guard{Patience: patience, Worker: true}}
	s.guard.Reuse(context.Background())
	role.Serve(s.run)
}

// server executes a worker's runs, one at a time.
type server struct {
	under  *subject.Subject
	guard  *guard.Guard
	memory sim.Memory
	// parsed is the scenario of the previous run.
	parsed scenarios.File
}

// mostStack is how much stack a subject may use: more than any needs, and less than takes long to fill.
const mostStack = 64 << 20

// run executes the requested run, unless the guard finds it stuck.
func (s *server) run(q question) (answer, error) {
	f, err := s.file(&q)
	if err != nil {
		r := scenarios.Result{File: q.Path, Seed: q.Seed, Verdict: scenarios.Error, Detail: err.Error()}
		return answer{Result: r}, nil
	}
	o := scenarios.Options{Subject: s.under, Without: q.Without, Unwatched: q.Unwatched, HistoryBudget: q.Budget,
		Continue: q.Continue, Failure: q.Failure}
	verdict.MarkShipped(&o, q.Shipped)
	var a answer
	if q.States {
		o.Abstract = func(s uint64) { a.States = append(a.States, s) }
	}
	continued := make(chan verdict.Failure)
	count := 0
	o.Continued = func(f verdict.Failure) {
		continued <- f
		if count++; count == q.Limit {
			select {} // the rest of the run would kill the process before it has answered
		}
	}
	done := make(chan scenarios.Result, 1)
	go func() { done <- s.runWatched(f, q.Seed, o) }()
	var earlier []verdict.Failure
	for {
		select {
		case one := <-continued:
			if earlier = append(earlier, one); len(earlier) == q.Limit {
				return answer{Result: scenarios.Result{Others: earlier}, Last: true}, nil
			}
			continue
		case a.Result = <-done:
		}
		a.Availability = verdict.Availability(&a.Result)
		a.Outages, a.Last = verdict.Outages(&a.Result), a.Result.Fatal
		if a.Last {
			addEarlier(&a.Result, earlier)
		}
		err = a.packHistory()
		return a, err
	}
}

// packHistory replaces the history, which JSON cannot encode, by its text. Only failed runs keep it.
func (a *answer) packHistory() error {
	r := &a.Result
	if r.History != nil && r.Verdict != scenarios.Pass {
		var b bytes.Buffer
		if err := checker.WriteHistory(&b, r.History); err != nil {
			return err
		}
		a.History = b.Bytes()
	}
	r.History, r.Linearizability = nil, nil
	return nil
}

// file is the scenario that is asked for: its text, or a name that stands for one that is drawn.
func (q *question) file() (scenarios.File, error) {
	if q.Source == nil {
		return scenarios.Load(q.Path)
	}
	return scenarios.Parse(q.Path, q.Source)
}

// file returns the requested scenario. Consecutive runs of the same text parse it once.
func (s *server) file(q *question) (scenarios.File, error) {
	if len(q.Source) == 0 || s.parsed.Path != q.Path || !bytes.Equal(s.parsed.Source, q.Source) {
		f, err := q.file()
		if err != nil {
			return f, err
		}
		s.parsed = f
	}
	return s.parsed, nil
}
