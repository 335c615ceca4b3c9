package subprocess

import (
	"bytes"
	"os"
	"os/signal"
	"runtime/debug"
	"syscall"
	"time"

	"raftsim/checker"
	"raftsim/internal/builtin"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

// Wanted reports whether this process was started as a worker.
func Wanted() bool { return role.Wanted() }

// Serve executes the runs requested on stdin, then exits.
func Serve(under *subject.Subject) { serveProcess(under, usualPatience) }

func serveProcess(under *subject.Subject, patience time.Duration) {
	signal.Ignore(os.Interrupt, syscall.SIGTERM, syscall.SIGHUP) // the parent ends the runs in progress
	debug.SetMaxStack(mostStack)
	s := &server{under: under, guard: newWatchdog(patience), jobs: make(chan func())}
	go func() {
		for job := range s.jobs {
			job()
		}
	}()
	role.Serve(s.run)
}

// server executes a worker's runs, one at a time.
type server struct {
	under *subject.Subject
	guard *watchdog
	// jobs feeds one goroutine, whose stack then grows only once.
	jobs   chan func()
	memory sim.Memory
	// parsed is the scenario of the previous run.
	parsed scenarios.File
}

// mostStack is how much stack a subject may use: more than any needs, and less than takes long to fill.
const mostStack = 64 << 20

// run executes the requested run, unless the watchdog finds it stuck.
func (s *server) run(q question) (answer, error) {
	under, guard := s.under, s.guard
	f, err := s.file(&q)
	if err != nil {
		r := scenarios.Result{File: q.Path, Seed: q.Seed, Verdict: scenarios.Error, Detail: err.Error()}
		return answer{Result: r}, nil
	}
	o := scenarios.Options{Subject: under, Without: q.Without, Unwatched: q.Unwatched, HistoryBudget: q.Budget,
		Continue: q.Continue, Failure: q.Failure, Advance: guard.advance}
	verdict.ObserveCalls(&o, guard.observe)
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
	s.jobs <- func() {
		s.memory.Reset() // the previous result has been sent
		start := time.Now()
		result := verdict.Scenario(f.Path, f.For(under, q.Seed), q.Seed, builtin.AsDefault(o), &s.memory)
		result.Wall = time.Since(start)
		done <- result
	}
	var earlier []verdict.Failure
	for {
		select {
		case one := <-continued:
			if earlier = append(earlier, one); len(earlier) == q.Limit {
				return answer{Result: scenarios.Result{Others: earlier}, Last: true}, nil
			}
			continue
		case a.Result = <-done:
			a.Outages = verdict.Outages(&a.Result)
		case stuck := <-guard.stuck:
			a.Last = true
			a.Result = scenarios.Result{
				Scenario: f.With(q.Seed).Name, File: f.Path, Seed: q.Seed,
				Verdict: scenarios.Violation, Property: script.NoPanic, Fatal: true,
				Detail: under.Stuck(stuck.took), At: stuck.at, Event: stuck.event, Stack: stuck.stack,
				Code: failure.Hang.Code, Fields: failure.Fields{Duration: stuck.took, Text: under.Stuck(stuck.took)},
			}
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
