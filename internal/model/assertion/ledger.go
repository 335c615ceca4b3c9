package assertion

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

// The limits of one run. The SDKs report each outcome of an assertion once per process, so they stay far below these.
const (
	maxLine     = 8 << 20
	maxMessages = 200_000
	maxBytes    = 128 << 20
	maxDistinct = 5000
	// maxNames bounds the text of a run's [Summary], which must fit in a line of a results file.
	maxNames = 512 << 10
)

// Origin is the host on which a program runs.
type Origin struct {
	// Host is its name, or "" if there is only one. Node is [raftdef.None] if it belongs to no node.
	Host string
	Node raftdef.NodeID
	// Command is the workload command to which the program belongs, or nil.
	Command Job
}

// Job is a running workload command.
type Job interface {
	Name() string
	// Output returns the last lines that the command has printed.
	Output() string
}

// Event is the evaluation of an assertion.
type Event struct {
	Record
	Origin
}

// String describes the evaluation in one line, with the beginning of its details.
func (e *Event) String() string {
	outcome := fmt.Sprintf("is %t", e.Condition)
	if e.Type == Reachable || e.Type == Unreachable {
		outcome = "was reached"
	}
	text := fmt.Sprintf("%s %q %s", e.Type, e.Message, outcome)
	if e.Host != "" {
		text += " on " + e.Host
	}
	if e.Command != nil {
		text += " in " + e.Command.Name()
	}
	if e.Location != "" {
		text += " at " + e.Location
	}
	if e.Details != "" {
		details := fmt.Sprintf("%.400s", e.Details)
		if len(details) < len(e.Details) {
			details += "…"
		}
		text += ": " + details
	}
	return text
}

// Failure describes an evaluation that has failed. Its code is the assertion's message. OtherText is the output of
// its command so far, so call it within the event of the evaluation.
func (e *Event) Failure() (*failure.Kind, failure.Fields) {
	kind := &failure.Kind{Check: script.Assertion, Code: e.Message, Detail: "{text}"}
	fields := failure.Fields{Node: e.Node, Name: string(e.Type), Text: e.String()}
	if e.Command != nil {
		fields.OtherText = excerpt(e.Command.Output())
	}
	return kind, fields
}

// excerpt shortens a command's output, because a result keeps it for every failed assertion.
func excerpt(output string) string {
	const maxLines, maxWidth = 10, 200
	lines := strings.Split(output, "\n")
	lines = lines[max(0, len(lines)-maxLines):]
	for i, line := range lines {
		if short := fmt.Sprintf("%.*s", maxWidth, line); len(short) < len(line) {
			lines[i] = short + "…"
		}
	}
	return strings.Join(lines, "\n")
}

// Ledger collects the assertions of all programs in one run. The zero value is empty.
type Ledger struct {
	tallies   map[key]*Tally
	listeners []func(*Event)
	failures  []Event
	// evaluatedOn holds the hosts on which an assertion was evaluated.
	evaluatedOn   map[string]bool
	setupComplete bool

	messages, bytes, names int
}

// Source is implemented by the state that the hosts of a run share, if its programs can report assertions.
type Source interface{ Assertions() *Ledger }

// Listen calls f for every later evaluation, within the event in which the program reports it.
func (l *Ledger) Listen(f func(*Event)) { l.listeners = append(l.listeners, f) }

// SetupComplete reports whether a program has signalled that the system is ready.
func (l *Ledger) SetupComplete() bool { return l.setupComplete }

// EvaluatedOn reports whether a program on a host has evaluated an assertion.
func (l *Ledger) EvaluatedOn(host string) bool { return l.evaluatedOn[host] }

// Failures returns the first evaluation of each assertion that failed, in order.
func (l *Ledger) Failures() []Event { return l.failures }

// Summary returns the outcomes so far.
func (l *Ledger) Summary() Summary { return Summary{Tallies: sorted(l.tallies)} }

func (l *Ledger) add(e *Event) error {
	if e.SetupComplete {
		l.setupComplete = true
		return nil
	}
	if l.tallies == nil {
		l.tallies, l.evaluatedOn = map[key]*Tally{}, map[string]bool{}
	}
	t := l.tallies[key{e.Message, e.Type}]
	if t == nil {
		if l.names += len(e.Message) + len(e.Location); len(l.tallies) == maxDistinct || l.names > maxNames {
			return fmt.Errorf("too many different assertions (%d), such as %.80q; "+
				"a message names an assertion, so put values in details", len(l.tallies)+1, e.Message)
		}
		t = &Tally{Message: e.Message, Type: e.Type, Location: e.Location}
		l.tallies[t.key()] = t
	}
	if !e.Evaluated {
		return nil
	}
	t.Reached, l.evaluatedOn[e.Host] = 1, true
	if e.Condition {
		t.True = 1
	}
	if e.Failed() && t.Failed == 0 {
		t.Failed, l.failures = 1, append(l.failures, *e)
	}
	for _, listen := range l.listeners {
		listen(e)
	}
	return nil
}

// Stream decodes the output of one open file. After an error, the run must end.
type Stream struct {
	ledger  *Ledger
	origin  Origin
	pending []byte
}

// Open returns a stream for a program on a host.
func (l *Ledger) Open(origin Origin) *Stream { return &Stream{ledger: l, origin: origin} }

// Write consumes output. A message counts as soon as it is complete, because its newline may never follow.
func (s *Stream) Write(p []byte) (int, error) {
	if s.ledger.bytes += len(p); s.ledger.bytes > maxBytes {
		return 0, fmt.Errorf("more than %d MiB of assertion output in one run; report less", maxBytes>>20)
	}
	for part := range bytes.Lines(p) {
		if s.pending = append(s.pending, part...); len(s.pending) > maxLine {
			return 0, malformed(fmt.Errorf("the line is longer than %d MiB", maxLine>>20), s.pending)
		}
		if last := part[len(part)-1]; last == '\n' || last == '}' && json.Valid(s.pending) {
			if err := s.flush(); err != nil {
				return 0, err
			}
		}
	}
	return len(p), nil
}

// ErrCutShort is wrapped by the error for a line that ends within a message. [Stream.Close] also returns it if the
// writer was killed between two writes, which is not the program's fault.
var ErrCutShort = errors.New("the message is incomplete; write each as a single line of JSON")

// Close decodes an unfinished last line.
func (s *Stream) Close() error { return s.flush() }

// flush decodes a line. It may hold several messages, because some SDKs write the newline separately from many threads.
func (s *Stream) flush() error {
	line := bytes.TrimPrefix(s.pending, []byte("\ufeff"))
	s.pending = s.pending[:0]
	for decoder := json.NewDecoder(bytes.NewReader(quoteNonFinite(line))); ; {
		var value json.RawMessage
		switch err := decoder.Decode(&value); {
		case errors.Is(err, io.EOF):
			return nil
		case errors.Is(err, io.ErrUnexpectedEOF):
			return malformed(ErrCutShort, line)
		case err != nil:
			return malformed(err, line)
		}
		if s.ledger.messages++; s.ledger.messages > maxMessages {
			return fmt.Errorf("more than %d lines of assertion output in one run, such as %.120q; "+
				"report only the first true and the first false result of an assertion", maxMessages, value)
		}
		records, err := parse(value)
		if err != nil {
			return malformed(err, line)
		}
		for _, r := range records {
			if err := s.ledger.add(&Event{r, s.origin}); err != nil {
				return err
			}
		}
	}
}

func malformed(err error, line []byte) error {
	return fmt.Errorf("malformed assertion output: %w: %#.200q", err, bytes.TrimSpace(line))
}
