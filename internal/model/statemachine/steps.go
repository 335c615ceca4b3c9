package statemachine

import (
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

// Op is the action of a [Step]. Steps drive two machines: a reference, which applies every command and is never
// restored, and a replica, which must agree with it. Users keep the names in their tests.
type Op string

const (
	// Apply executes a command or a query on both machines.
	Apply Op = "apply"
	// Query executes a query on the replica alone.
	Query Op = "query"
	// Snapshot takes a snapshot of the replica, and discards it.
	Snapshot Op = "snapshot"
	// Prepare captures the replica's state, which is serialized after the commands that follow.
	Prepare Op = "prepare"
	// Batch gives the Apply steps that follow it to the replica together.
	Batch Op = "batch"
	// Restart replaces the replica with a new machine, restored from the replica's snapshot.
	Restart Op = "restart"
	// Miss executes a command on the reference alone. The replica lags until the next Install.
	Miss Op = "miss"
	// Install restores the reference's snapshot into the replica.
	Install Op = "install"
	// Wait advances the replica's clock. As the first step, it precedes New.
	Wait Op = "wait"
)

// Step is one action of a test without Raft.
type Step struct {
	Op Op
	// Command is the argument of Apply, Query and Miss, and Pause that of Wait.
	Command string
	Pause   time.Duration
	// Brief lets a Wait end after a few of the machine's timers have fired.
	Brief bool
	// Result is the reference's result, if it is known. It is not an expectation.
	Result string
}

// HasCommand reports whether the step executes a command.
func (s Step) HasCommand() bool { return s.Op == Apply || s.Op == Query || s.Op == Miss }

// maxWait keeps a clock that starts in the year 2000 within the range of [time.Time.UnixNano].
const maxWait = 250 * 365 * 24 * time.Hour

// misplaced returns the index of the first step that needs an up-to-date replica while it lags, or -1.
func misplaced(steps []Step) int {
	lags := false
	for i, s := range steps {
		if lags && s.Op == Apply {
			return i
		}
		lags = s.Op == Miss || lags && s.Op != Install
	}
	return -1
}

// FormatSteps returns one line for each step, with its result as a comment. The text fits into a raw string literal.
func FormatSteps(s *Spec, steps []Step) string {
	lines := make([]string, len(steps))
	for i, step := range steps {
		line := string(step.Op)
		switch {
		case step.Op == Wait:
			line += " " + step.Pause.String()
		case step.HasCommand() && s.Raw:
			line += " " + quote(step.Command)
		case step.HasCommand():
			line += " " + strings.NewReplacer("`", `\u0060`, "\ufeff", `\ufeff`).Replace(step.Command)
		}
		if strings.ContainsFunc(step.Result, unprintable) {
			step.Result = quote(step.Result)
		}
		if step.Result != "" {
			line += "  # " + Abridge(step.Result)
		}
		lines[i] = line
	}
	return strings.Join(lines, "\n")
}

func unprintable(r rune) bool { return r == '`' || r == utf8.RuneError || !strconv.IsPrint(r) }

func quote(text string) string { return strings.ReplaceAll(strconv.Quote(text), "`", `\x60`) }

// ParseSteps reverses [FormatSteps]. It ignores comments and blank lines.
func ParseSteps(s *Spec, text string) ([]Step, error) {
	var steps []Step
	var waited time.Duration
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' {
			continue
		}
		step, err := s.parseStep(line)
		if step.Pause > maxWait-waited {
			err = errors.New("the waits may add up to 250 years at most")
		}
		if err != nil {
			return nil, fmt.Errorf("step %d (%s): %w", len(steps)+1, Abridge(line), err)
		}
		steps, waited = append(steps, step), waited+step.Pause
	}
	if len(steps) == 0 {
		return nil, errors.New("there are no steps; write one per line, such as apply COMMAND")
	}
	if i := misplaced(steps); i >= 0 {
		return nil, fmt.Errorf("step %d: the replica has missed a command; add install before this apply", i+1)
	}
	return steps, nil
}

func (s *Spec) parseStep(line string) (step Step, err error) {
	step.Op = Op(strings.Fields(line)[0])
	rest := strings.TrimSpace(line[len(step.Op):])
	switch step.Op {
	case Apply, Query, Miss:
		step.Command, rest, err = s.cutCommand(rest)
	case Wait:
		pause, _, _ := strings.Cut(rest, "#")
		step.Pause, err = time.ParseDuration(strings.TrimSpace(pause))
		if err != nil || step.Pause <= 0 {
			return step, errors.New("want a positive duration, as in wait 1h")
		}
		rest = ""
	case Snapshot, Prepare, Batch, Restart, Install:
	default:
		return step, errors.New("want apply, query, snapshot, prepare, batch, restart, miss, install or wait")
	}
	if rest := strings.TrimSpace(rest); err == nil && rest != "" && rest[0] != '#' {
		err = fmt.Errorf("unexpected %q; start a comment with #", rest)
	}
	return step, err
}

func (s *Spec) cutCommand(text string) (command, rest string, err error) {
	if s.Raw {
		quoted, err := strconv.QuotedPrefix(text)
		if err != nil {
			return "", "", errors.New("want the command as a quoted Go string")
		}
		command, err = strconv.Unquote(quoted)
		return command, text[len(quoted):], err
	}
	var raw json.RawMessage
	if err := json.NewDecoder(strings.NewReader(text)).Decode(&raw); err != nil {
		return "", "", fmt.Errorf("want the command as JSON: %w", err)
	}
	return string(raw), text[len(raw):], s.Validate(string(raw))
}

// Validate checks that JSON is a T. It rejects unknown fields, so that renaming one does not disable a saved test.
func Validate[T any](text string) error {
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.DisallowUnknownFields()
	return decoder.Decode(new(T))
}
