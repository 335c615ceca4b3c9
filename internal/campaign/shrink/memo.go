package shrink

import (
	"context"
	"slices"

	"raftsim/scenarios"
)

// A run of a real server takes about a second, so no such run is repeated, and idle CPUs run the next candidates early.
//
// The search itself stays sequential. To learn its next candidates, a scout repeats it from the start with the results
// so far, and assumes that each unknown run loses the failure. A wrong guess wastes a run, but changes no result.

// question identifies something that has to be computed once.
type question struct {
	kind, text string
	seed       uint64
}

// The kinds of question.
const (
	askRun    = "run"
	askRepeat = "repeat"
	askWatch  = "watch"
	askCause  = "cause"
	askTasks  = "tasks"
	askSound  = "sound"
	askParse  = "parse"
)

// job is a run that may be made early.
type job struct {
	question
	file    scenarios.File
	options scenarios.Options
}

type outcome struct {
	question
	result   scenarios.Result
	canceled bool
}

// memo holds the answers, and the runs in progress. Only the searching goroutine uses it.
type memo struct {
	answers map[question]any
	// scout repeats the search until it has found the given number of unknown runs.
	scout   func(runs int) []job
	workers int
	running map[question]context.CancelFunc
	done    chan outcome
}

func newMemo(workers int) *memo {
	return &memo{
		answers: map[question]any{}, workers: workers,
		running: map[question]context.CancelFunc{}, done: make(chan outcome),
	}
}

// await returns the result of a run, and keeps the other workers busy meanwhile.
func (m *memo) await(needed job) scenarios.Result {
	for {
		if result, ok := m.answers[needed.question]; ok {
			return result.(scenarios.Result)
		}
		wanted := []job{needed}
		if m.workers > 1 {
			wanted = append(wanted, m.scout(m.workers)...)
		}
		// determinism: canceling an early run changes no result
		for q, cancel := range m.running {
			if !slices.ContainsFunc(wanted, func(j job) bool { return j.question == q }) {
				cancel()
			}
		}
		for _, j := range wanted {
			if m.running[j.question] == nil && len(m.running) < m.workers {
				m.start(j)
			}
		}
		m.collect()
	}
}

func (m *memo) start(j job) {
	ctx, cancel := context.WithCancel(context.Background())
	m.running[j.question], j.options.Canceled = cancel, ctx.Err
	go func() {
		result := j.file.Run(j.seed, j.options)
		m.done <- outcome{j.question, result, ctx.Err() != nil}
	}()
}

// collect waits for one run.
func (m *memo) collect() {
	o := <-m.done
	m.running[o.question]()
	delete(m.running, o.question)
	if !o.canceled {
		m.answers[o.question] = o.result
	}
}

// close ends the runs in progress.
func (m *memo) close() {
	// determinism: every run is canceled
	for _, cancel := range m.running {
		cancel()
	}
	for len(m.running) > 0 {
		m.collect()
	}
}

// scouting is the state of a search that only looks ahead.
type scouting struct {
	found []job
	limit int
}

// endOfScouting is the panic value with which a scout leaves the search.
type endOfScouting struct{}

// guess records an unknown run. Its result is one without the failure.
func (sc *scouting) guess(j job) scenarios.Result {
	if !slices.ContainsFunc(sc.found, func(other job) bool { return other.question == j.question }) {
		sc.found = append(sc.found, j)
	}
	if len(sc.found) >= sc.limit {
		panic(endOfScouting{})
	}
	return scenarios.Result{Verdict: scenarios.Inconclusive}
}

// lookAhead returns the next unknown runs of a search that starts as s does.
func (s shrinker) lookAhead(f scenarios.File, runs int) (found []job) {
	s.tried, s.asked, s.scouting = map[string]bool{}, map[question]bool{}, &scouting{limit: runs}
	s.o.Stop, s.o.Each, s.o.Improved = nil, nil, nil
	defer func() {
		if r := recover(); r != nil && r != (endOfScouting{}) {
			panic(r)
		}
		found = s.scouting.found
	}()
	if _, err := s.search(f); err != nil {
		return nil // a guess may have caused it; if not, the real search reports it
	}
	return nil
}

// remembered returns the answer to a question that is not a plain run. A scout cannot guess it, and ends there unless
// it is cheap.
func remembered[T any](s *shrinker, q question, compute func() T) T {
	if s.memo == nil {
		return compute()
	}
	if _, ok := s.memo.answers[q]; !ok {
		if s.scouting != nil && q.kind != askParse {
			panic(endOfScouting{})
		}
		s.memo.answers[q] = compute()
	}
	return s.memo.answers[q].(T)
}

func about(kind string, f scenarios.File, seed uint64) question {
	return question{kind, string(f.Source), seed}
}

// count charges a run to the budget. With a memo, a repeated question is free.
func (s *shrinker) count(q question, events uint64) {
	if s.memo != nil {
		if s.asked[q] {
			return
		}
		s.asked[q] = true
	}
	s.runs++
	s.events += events
}
