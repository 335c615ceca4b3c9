// Package gotrace records the statements that in-process nodes execute. The recording is made by a copy of the program
// that has probes, in a process of its own, so ordinary runs cost nothing extra.
package gotrace

import (
	"cmp"
	"encoding/gob"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/model/script"
	"raftsim/internal/util/goprobe"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// Request identifies a run, and the end of its trace.
type Request struct {
	// Scenario is the text of a scenario file.
	Scenario []byte
	// Seed, Fingerprint and Events are those of the original run.
	Seed, Fingerprint, Events uint64
	// Until is the ID of the last event to trace.
	Until uint64
	// These are the fields of [verdict.Options] that decide where the run ends.
	Mutant, Without, Failure string
	Unwatched                []string
	StopAtEvent              uint64
}

// NewRequest returns the request for a finished run, up to an event.
func NewRequest(sc *script.Scenario, r *verdict.Result, o *verdict.Options, until uint64) Request {
	q := Request{
		Scenario: script.Format(sc), Seed: r.Seed, Fingerprint: r.Fingerprint, Events: r.Events, Until: until,
		Mutant: o.Mutant, Without: o.Without, Failure: o.Failure, Unwatched: o.Unwatched,
	}
	if r.Verdict == verdict.Stopped {
		q.StopAtEvent = r.Events
	}
	return q
}

// ErrDiffers describes a trace whose fingerprint is not that of its request.
var ErrDiffers = errors.New("the run differs in a new build; " +
	"the source has changed since this program was built, or the subject is not deterministic")

// Span holds the probes' reports for one node in one event.
type Span struct {
	Event uint64
	Node  raftdef.NodeID
	Words []goprobe.Word
}

// Trace is the answer to a [Request]. It omits the start of a run that has more than [maxWords] words.
type Trace struct {
	Spans       []Span
	Fingerprint uint64
}

// Tracer builds a program with probes, and has it answer a request. An error completes "no source lines, because".
type Tracer func(Request) (*goprobe.Program, *Trace, error)

const maxWords = 8 << 20

// Record runs a scenario with a request's options added to o.
func Record(q *Request, sc *script.Scenario, o verdict.Options) *Trace {
	var (
		t     Trace
		world *sim.World
		event uint64
		words int
	)
	l := &goprobe.Listener{Report: func(w goprobe.Word) {
		if world == nil || world.Running() == raftdef.None || event > q.Until { // the checks call the core's accessors too
			return
		}
		if n := len(t.Spans); n == 0 || t.Spans[n-1].Event != event || t.Spans[n-1].Node != world.Running() {
			for words > maxWords {
				words -= len(t.Spans[0].Words)
				t.Spans[0], t.Spans = Span{}, t.Spans[1:]
			}
			t.Spans = append(t.Spans, Span{Event: event, Node: world.Running()})
		}
		if span := &t.Spans[len(t.Spans)-1]; len(span.Words) < maxWords/4 {
			span.Words, words = append(span.Words, w), words+1
		}
	}}
	o.Mutant, o.Without, o.Failure, o.StopAtEvent = q.Mutant, q.Without, q.Failure, q.StopAtEvent
	o.Unwatched, o.Continue = slices.Clone(q.Unwatched), nil
	o.Each = func(r *verdict.Run, e *sim.Event) {
		world, event = r.World(), uint64(e.ID)
		l.Panics.Store(event == q.Events)
		markEvent(world, event == q.Until)
	}
	defer markEvent(nil, false)
	goprobe.Listen(l)
	defer goprobe.Listen(nil)
	t.Fingerprint = verdict.Scenario(sc.Name, sc, q.Seed, o, nil).Fingerprint
	return &t
}

// dirVariable names the directory through which two processes exchange a request and its trace. A test's standard
// streams belong to its other code.
const dirVariable = "RAFTSIM_TRACE_DIR"

// Prepare puts a request in a directory, and returns the environment entry that makes a program answer it.
func Prepare(dir string, q Request) (env string, err error) {
	return dirVariable + "=" + dir, write(filepath.Join(dir, "request"), q)
}

// Ask returns the trace for a request. run must run the program with the entry from [Prepare]. Its error matters only
// without a trace, because a test answers and then fails.
func Ask(dir string, q Request, run func(env string) error) (*Trace, error) {
	env, err := Prepare(dir, q)
	if err != nil {
		return nil, err
	}
	runErr := run(env)
	var t Trace
	if err := read(filepath.Join(dir, "trace"), &t); err != nil {
		return nil, cmp.Or(runErr, err)
	}
	return &t, nil
}

// Wanted reports whether this process was started by [Ask].
func Wanted() bool { return os.Getenv(dirVariable) != "" }

// Serve answers the request and exits, if this process was started by [Ask].
func Serve(o verdict.Options) {
	served, err := serve(func(q *Request) (*Trace, error) {
		sc, err := script.Read("scenario", q.Scenario)
		if err != nil {
			return nil, err
		}
		return Record(q, sc, o), nil
	})
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	if served {
		os.Exit(0)
	}
}

// ServeRun answers the request if it is for a given run, and reports whether it is. A test may have several subjects.
// Unlike [Serve] it returns, so that the test can clean up.
func ServeRun(sc *script.Scenario, r *verdict.Result, o verdict.Options) (served bool, err error) {
	return serve(func(q *Request) (*Trace, error) {
		if q.Seed != r.Seed || q.Fingerprint != r.Fingerprint {
			return nil, nil
		}
		return Record(q, sc, o), nil
	})
}

func serve(answer func(*Request) (*Trace, error)) (served bool, err error) {
	if !Wanted() {
		return false, nil
	}
	var q Request
	if err := read(filepath.Join(os.Getenv(dirVariable), "request"), &q); err != nil {
		return false, err
	}
	t, err := answer(&q)
	if t == nil {
		return false, err
	}
	return true, write(filepath.Join(os.Getenv(dirVariable), "trace"), t)
}

func write(name string, value any) error {
	f, err := os.Create(name)
	if err != nil {
		return err
	}
	return errors.Join(gob.NewEncoder(f).Encode(value), f.Close())
}

func read(name string, value any) error {
	f, err := os.Open(name)
	if err != nil {
		return err
	}
	return errors.Join(gob.NewDecoder(f).Decode(value), f.Close())
}
