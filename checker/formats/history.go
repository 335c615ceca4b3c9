package formats

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/checker"
)

// History is a history with the information that its file format adds.
type History struct {
	*checker.History
	// Format is the name of the file format.
	Format string
	// Initial is the initial value of every key, in the notation of the format; "" means absent. If it is nil, keys start
	// absent, and [History.Assumptions] reports a violation that depends on that.
	Initial *string
	// Recorded reports whether the history was recorded by a tool other than raftsim.
	Recorded bool
	// Notes describes the parts of the input that are not checked.
	Notes []string
	// Watches is the number of watches in an etcd report, and Watch is the first violation among them, or nil.
	// [History.Check] does not cover watches.
	Watches int
	Watch   *WatchViolation

	// failedWrite is set if the reader may have left out a write that did not succeed.
	failedWrite bool
	// codec is set for Jepsen's formats.
	codec *codec
	// byRevision is an etcd report with revisions in place of times. It must be linearizable too.
	byRevision *checker.History
	// versions is set for Jepsen's registers with [version value].
	versions *versionedRegisters
	// alternatives and premises record the choices that the file leaves open. namedLocks is the alternative in which the
	// values of lock operations name the locks, or nil.
	alternatives []alternative
	premises     []premise
	namedLocks   *History
}

// note adds a note about n things, unless n is 0.
func (h *History) note(n int, noun, text string) {
	if n > 1 {
		noun += "s"
	}
	if n > 0 {
		h.Notes = append(h.Notes, fmt.Sprintf("%d %s %s", n, noun, text))
	}
}

// Check checks whether the history is linearizable.
func (h *History) Check(budget int) checker.Outcome {
	initial := ""
	if h.Initial != nil {
		initial = h.encode(*h.Initial)
		h.Begin(initial)
	}
	return h.check(initial, budget)
}

// check checks every view of the history. initial is the encoded value with which it begins.
func (h *History) check(initial string, budget int) checker.Outcome {
	out := checker.Linearizable(h.History, budget)
	if h.versions != nil && out.Verdict != checker.VerdictNotLinearizable {
		if second := h.versions.check(initial == "", budget); second.Verdict != checker.VerdictLinearizable {
			return second
		}
	}
	if h.byRevision != nil && out.Verdict != checker.VerdictNotLinearizable {
		if second := checker.Linearizable(h.byRevision, budget); second.Verdict != checker.VerdictLinearizable {
			return second
		}
	}
	return out
}

// encode converts an initial value from the notation of the format.
func (h *History) encode(initial string) string {
	if h.codec == nil {
		return initial
	}
	return h.codec.parse(initial, func(value string) bool {
		return slices.ContainsFunc(h.Operations(), func(o checker.Operation) bool {
			return o.Result.Value == value || o.Expect == value
		})
	})
}

// Assumptions takes the outcome of [History.Check] and describes each choice that the file leaves open and that the
// verdict depends on.
func (h *History) Assumptions(out checker.Outcome, budget int) (assumptions []string) {
	open := h.codec != nil && h.codec.data == registers && h.Initial == nil
	if c := out.Culprit(); open && c != nil && !strings.HasPrefix(c.Operation.Result.Value, versionMark) {
		h.Begin(c.Operation.Result.Value)
		if h.check(c.Operation.Result.Value, budget).Verdict == checker.VerdictLinearizable {
			assumptions = append(assumptions, fmt.Sprintf("the initial value is %s; passes with --initial %s",
				h.codec.format(""), shellWord(c.Value)))
		}
		h.Begin("")
	}
	return append(assumptions, h.openChoices(out, budget)...)
}

func shellWord(s string) string {
	if numeric(s) {
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}
