package explain

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"

	judge "raftsim/internal/engine/verdict"
	"raftsim/internal/util/textfile"
	"raftsim/sim"
)

// A trace is a run written down, for people and to be played again:
//
//	raftsim trace 1              the form; a raftsim that writes another one writes another number
//	source: impatient.yaml       where the scenario was
//	seed: 3
//	mutant: figure-8             where the core has a fault
//	subject: etcd v3.7.0         where it is not the Raft that ships
//	failure: "no-panic/halt"     where the run continued until this failure; likewise "continue"
//	by: 0.12.0 0a1b2c3d4e5f      the build of raftsim that wrote it
//	| name: impatient            the scenario's text
//	#1 0s n1 boots               a line for each event; see [TraceLine]
//	end of trace: violation, fingerprint 2740ca7a91ab78b5
//	failed with "no-panic/halt"  the check and code, if the run has a failure
//
// Other lines may stand between those of events, and after the end: they are for people.
const (
	traceForm = "raftsim trace "
	traceHead = traceForm + "1"
	traceText = "| "
	traceEnd  = "end of trace: "

	traceFailure = "failed with "
)

// maxTraceLine bounds a line of a trace.
const maxTraceLine = 16<<20 + len(traceText)

// IsTrace reports whether a text starts with a trace header.
func IsTrace(text []byte) bool { return bytes.HasPrefix(text, []byte(traceForm)) }

// TraceHead holds everything needed to replay a run.
type TraceHead struct {
	// Source is the scenario's original path, and Text its contents.
	Source string
	Text   []byte
	Seed   uint64
	// Mutant names the mutant, if any. Subject is the Raft under test, or "" for the built-in Raft. By is the raftsim
	// version that wrote the trace.
	Mutant, Subject, By string
	// Failure and Continue are the run's [judge.Options] of those names.
	Failure  string
	Continue []string
}

// String formats the trace header.
func (h TraceHead) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s\nsource: %s\nseed: %d\n", traceHead, h.Source, h.Seed)
	if h.Mutant != "" {
		fmt.Fprintf(&b, "mutant: %s\n", h.Mutant)
	}
	if h.Subject != "" {
		fmt.Fprintf(&b, "subject: %s\n", h.Subject)
	}
	if h.Failure != "" {
		fmt.Fprintf(&b, "failure: %q\n", h.Failure)
	}
	for _, name := range h.Continue {
		fmt.Fprintf(&b, "continue: %q\n", name)
	}
	fmt.Fprintf(&b, "by: %s\n", h.By)
	for line := range strings.Lines(string(h.Text)) {
		b.WriteString(traceText + strings.TrimRight(line, "\r\n") + "\n")
	}
	return b.String()
}

// TraceLine formats an event for a trace.
func TraceLine(e *sim.Event) string { return strings.ReplaceAll(e.String(), "\n", " ") }

// TraceEnd returns a trace's footer.
func TraceEnd(r *judge.Result) string {
	end := fmt.Sprintf("%s%s, fingerprint %016x", traceEnd, r.Verdict, r.Fingerprint)
	if r.Property == "" || r.Code == "" {
		return end
	}
	return fmt.Sprintf("%s\n%s%q", end, traceFailure, r.Property+"/"+r.Code)
}

// Trace is a trace that is being read.
type Trace struct {
	TraceHead

	path  string
	file  *os.File
	lines *bufio.Scanner
	// line counts those read.
	line int
}

// ErrNoTrace is returned for a file that is not a trace.
var ErrNoTrace = errors.New("not a trace")

// OpenTrace opens a trace and reads its header. It returns [ErrNoTrace] if the file is missing or is not a trace. The
// caller must close the trace.
func OpenTrace(path string) (*Trace, error) {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return nil, ErrNoTrace
	}
	file, err := os.Open(path)
	if err != nil {
		return nil, ErrNoTrace // whoever reads it as something else says why
	}
	t := &Trace{path: path, file: file, lines: bufio.NewScanner(textfile.NewReader(file))}
	t.lines.Buffer(nil, maxTraceLine)
	if err := t.readHead(); err != nil {
		t.Close()
		return nil, err
	}
	return t, nil
}

// Close closes the file.
func (t *Trace) Close() { _ = t.file.Close() }

func (t *Trace) next() bool {
	t.line++
	return t.lines.Scan()
}

// headless is how a trace begins whose head was cut off, or that a raftsim wrote which did not write heads.
var headless = regexp.MustCompile(`^#1 \S+ n\d+ boots$`)

func (t *Trace) readHead() error {
	if !t.next() {
		return ErrNoTrace
	}
	switch first := t.lines.Text(); {
	case first == traceHead:
	case headless.MatchString(first):
		return fmt.Errorf("%s: the trace has no header, so its scenario and seed are unknown; "+
			"write it again with: raftsim replay FILE --seed N --trace > %[1]s", t.path)
	case strings.HasPrefix(first, traceForm):
		return fmt.Errorf("%s: unknown format %q (this version reads %q); upgrade raftsim", t.path, first, traceHead)
	default:
		return ErrNoTrace
	}
	var text strings.Builder
	seed := ""
	for t.next() {
		line := t.lines.Text()
		if strings.HasPrefix(line, "#") {
			break
		}
		if scenario, ok := strings.CutPrefix(line, traceText); ok {
			text.WriteString(scenario + "\n")
			continue
		}
		key, value, _ := strings.Cut(line, ": ")
		switch key {
		case "source":
			t.Source = value
		case "seed":
			seed = value
		case "mutant":
			t.Mutant = value
		case "subject":
			t.Subject = value
		case "by":
			t.By = value
		case "failure", "continue":
			name, err := strconv.Unquote(value)
			if err != nil {
				return fmt.Errorf("%s:%d: corrupt header: want a quoted name after %q", t.path, t.line, key)
			}
			if key == "failure" {
				t.Failure = name
			} else {
				t.Continue = append(t.Continue, name)
			}
		}
	}
	if err := t.broken(); err != nil {
		return err
	}
	var err error
	t.Text = []byte(text.String())
	t.Seed, err = strconv.ParseUint(seed, 10, 64)
	if err != nil || len(t.Text) == 0 || t.lines.Text() == "" {
		return fmt.Errorf("%s: the trace's header is truncated or corrupt: no seed, scenario or events", t.path)
	}
	return nil
}

func (t *Trace) broken() error {
	err := t.lines.Err()
	if errors.Is(err, bufio.ErrTooLong) {
		return fmt.Errorf("%s:%d: the line is longer than %d MiB", t.path, t.line, maxTraceLine>>20)
	}
	if err != nil {
		return fmt.Errorf("%s:%d: %w", t.path, t.line, err)
	}
	return nil
}

// Verify repeats the run and compares it with the trace, event by event. It consumes the trace, so it can be called
// only once. The error is a [*Divergence] if the run differs. By is the current version of raftsim, and run executes
// the trace's scenario with its seed.
func (t *Trace) Verify(o judge.Options, by string, run func(judge.Options) judge.Result) error {
	line, more := t.lines.Text(), true // of the first event
	var parted error
	last, beyond := uint64(0), ""
	// The traces of earlier releases end before the final reads. beforeReads is then the fingerprint up to there.
	var beforeReads uint64
	o.Failure, o.Continue = t.Failure, t.Continue
	o.Each = func(r *judge.Run, e *sim.Event) {
		if parted != nil || beyond != "" {
			return
		}
		now := TraceLine(e)
		if fingerprint, concluded := judge.Concluded(r); !more && concluded {
			beforeReads = fingerprint
			return
		}
		if !more {
			beyond = now
			return
		}
		if line != now {
			parted = t.differs(uint64(e.ID), line, now, by)
			r.World().Stop()
			return
		}
		last = uint64(e.ID)
		for more = t.next(); more && !strings.HasPrefix(t.lines.Text(), "#"); more = t.next() {
			if strings.HasPrefix(t.lines.Text(), traceEnd) {
				line, more = t.lines.Text(), false
				return
			}
		}
		line = t.lines.Text()
	}
	res := run(o)
	if err := t.broken(); err != nil {
		return err
	}
	verdict, print, ended := strings.Cut(strings.TrimPrefix(line, traceEnd), ", fingerprint ")
	switch {
	case res.Verdict == judge.Error:
		return fmt.Errorf("%s: cannot run the trace's scenario: %s", t.path, res.Line())
	case parted != nil:
		return parted
	case more:
		return t.differs(last+1, line, "", by)
	case !strings.HasPrefix(line, traceEnd) || !ended:
		return t.cutShort()
	}
	if verdict == string(judge.Stopped) {
		o.Each, o.StopAtEvent = nil, last
		res = run(o)
	} else if beyond != "" {
		return t.differs(last+1, "", beyond, by)
	} else if beforeReads != 0 {
		res.Fingerprint = beforeReads
	}
	if now := fmt.Sprintf("%016x", res.Fingerprint); now != print {
		return t.diverged(0, fmt.Sprintf("%s: the events match, but their contents differ: fingerprint %s is now %s%s",
			t.path, print, now, t.versions(by)))
	}
	if verdict != string(judge.Stopped) && verdict != string(res.Verdict) {
		return t.diverged(0, fmt.Sprintf("%s: the events match, but the verdict %s is now %s%s",
			t.path, verdict, res.Verdict, t.versions(by)))
	}
	return nil
}

func (t *Trace) cutShort() error {
	return fmt.Errorf("%s: the trace is truncated; write it again with: %s --trace > FILE",
		t.path, (&judge.Result{File: t.Source, Seed: t.Seed}).Replay())
}
