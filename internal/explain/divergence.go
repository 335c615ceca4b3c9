package explain

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	judge "raftsim/internal/engine/verdict"
)

// Divergence is the error from [Trace.Verify] for a valid trace whose run now differs. The trace's scenario and seed
// are still usable.
type Divergence struct {
	// Event is the first event that differs, or 0 if only the fingerprint or the verdict does.
	Event uint64
	// Property is the property that the recorded run violated. It is empty if the trace names none.
	Property string
	// Passed is true if the trace records a complete run without a violation.
	Passed bool

	message string
}

func (d *Divergence) Error() string { return d.message }

// verdictLine matches the description of a violation, which follows the end of a trace.
var verdictLine = regexp.MustCompile(`^(?:as expected, )?(([a-z][a-z-]*): .*?)(?:, concerns \[.*\])?$`)

// Ending is the outcome that a trace records.
type Ending struct {
	Verdict     judge.Verdict
	Fingerprint string
	// Check is "" for a run without a failure. Traces of earlier releases have the failure's Line, but no Code.
	Check, Code, Line string
}

// readEnding reads the rest of the trace.
func (t *Trace) readEnding() (end Ending) {
	for more := true; more; more = t.next() {
		line := t.lines.Text()
		if rest, ok := strings.CutPrefix(line, traceEnd); ok {
			verdict, fingerprint, _ := strings.Cut(rest, ", fingerprint ")
			end.Verdict, end.Fingerprint = judge.Verdict(verdict), fingerprint
		}
		if end.Verdict == "" {
			continue
		}
		if id, err := strconv.Unquote(strings.TrimPrefix(line, traceFailure)); err == nil {
			end.Check, end.Code, _ = strings.Cut(id, "/")
			break
		}
		// Other lines, such as "variant: ...", look like a violation's. A run that has not failed has only an expected one.
		if (end.Verdict == judge.Pass || end.Verdict == judge.Stopped) && !strings.HasPrefix(line, "as expected, ") {
			continue
		}
		if m := verdictLine.FindStringSubmatch(line); m != nil && m[2] != "warning" && m[2] != "available" {
			end.Line, end.Check = m[1], m[2]
			break
		}
	}
	return end
}

func (t *Trace) diverged(event uint64, message string) *Divergence {
	end := t.readEnding()
	passed := end.Verdict == judge.Pass && end.Check == ""
	return &Divergence{Event: event, Property: end.Check, Passed: passed, message: message}
}

// ErrNoEnding is the error of [ReadEnding] for a trace that records neither a failure nor a pass.
var ErrNoEnding = errors.New("the trace does not record a failure; it is truncated, or its run was stopped early")

// ReadEnding returns the outcome of a trace's run.
func ReadEnding(path string) (Ending, error) {
	t, err := OpenTrace(path)
	if err != nil {
		return Ending{}, err
	}
	defer t.Close()
	end := t.readEnding()
	if err := t.broken(); err != nil {
		return Ending{}, err
	}
	if end.Check == "" && end.Verdict != judge.Pass {
		return Ending{}, fmt.Errorf("%s: %w", path, ErrNoEnding)
	}
	return end, nil
}

// differs reports the first event that is not the recorded one. Either line is empty if that run had ended.
func (t *Trace) differs(event uint64, then, now, by string) error {
	at := t.line
	if then != "" && strings.HasPrefix(now, then) && !t.next() {
		return t.cutShort() // in the middle of a line
	}
	return t.diverged(event, fmt.Sprintf(
		"%s:%d: the run differs from the trace from event %d on%s\n  then: %s\n  now:  %s",
		t.path, at, event, t.versions(by), orEnded(then), orEnded(now)))
}

// versions names the likely reason for a divergence.
func (t *Trace) versions(by string) string {
	if t.By == by {
		return "; the code under test has changed, or the trace was edited"
	}
	return fmt.Sprintf("; the trace is from raftsim %s, and this is %s", t.By, by)
}
