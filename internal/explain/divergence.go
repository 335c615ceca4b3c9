package explain

import (
	"fmt"
	"regexp"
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
var verdictLine = regexp.MustCompile(`^(?:as expected, )?([a-z][a-z-]*): `)

// diverged reads the recorded outcome from the rest of the trace.
func (t *Trace) diverged(event uint64, message string) *Divergence {
	d := &Divergence{Event: event, message: message}
	ended := false
	for more := true; more; more = t.next() {
		line := t.lines.Text()
		if verdict, ok := strings.CutPrefix(line, traceEnd); ok {
			ended, d.Passed = true, strings.HasPrefix(verdict, string(judge.Pass))
		} else if m := verdictLine.FindStringSubmatch(line); ended && m != nil {
			d.Property, d.Passed = m[1], false
			break
		}
	}
	return d
}

// RecordedFailure returns the property that the run of a trace violated, or "" if it violated none.
func RecordedFailure(path string) (string, error) {
	t, err := OpenTrace(path)
	if err != nil {
		return "", err
	}
	defer t.Close()
	outcome := t.diverged(0, "")
	if err := t.broken(); err != nil {
		return "", err
	}
	if outcome.Property == "" && !outcome.Passed {
		return "", fmt.Errorf("%s: the trace does not record a failure; it is truncated, or its run was stopped early", path)
	}
	return outcome.Property, nil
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
