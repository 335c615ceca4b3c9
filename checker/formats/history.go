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
	// Initial lists the initial values to try, in the notation of the format; "" means absent. If the list is empty,
	// keys start absent.
	Initial []string
	// Recorded reports whether the history was recorded by a tool other than raftsim.
	Recorded bool
	// Completed is the number of operations that succeeded. If it is 0, a pass means nothing.
	Completed int
	// Notes describes the parts of the input that are not checked.
	Notes []string
	// Watches is the number of watches in an etcd report, and Watch is the first violation among them, or nil.
	// [History.Check] does not cover watches.
	Watches int
	Watch   *WatchViolation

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

// Check checks the history with each initial value in turn, and returns the first with which it is linearizable.
// Failing that, it prefers an inconclusive outcome, and then the latest violation.
func (h *History) Check(budget int) (out checker.Outcome, initial string) {
	if len(h.Initial) == 0 {
		return h.check("", budget), ""
	}
	for i, v := range h.Initial {
		h.Begin(h.encode(v))
		found := h.check(h.encode(v), budget)
		if found.Verdict == checker.VerdictLinearizable {
			return found, v
		}
		if i == 0 || out.Verdict == checker.VerdictNotLinearizable && getsFurther(found, out) {
			out, initial = found, v
		}
	}
	h.Begin(h.encode(initial))
	return out, initial
}

func getsFurther(a, b checker.Outcome) bool {
	if a.Culprit() != nil && b.Culprit() != nil {
		return a.Culprit().Operation.Return > b.Culprit().Operation.Return
	}
	return a.Verdict == checker.VerdictInconclusive || a.To > b.To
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

// Assumptions takes the results of [History.Check] and describes each choice that the file leaves open and that the
// verdict depends on. If Initial has exactly one element, the initial value is not open.
func (h *History) Assumptions(out checker.Outcome, initial string, budget int) (assumptions []string) {
	open := h.codec != nil && h.codec.data == registers && len(h.Initial) != 1
	if open && initial != "" && out.Verdict != checker.VerdictNotLinearizable {
		assumptions = append(assumptions, fmt.Sprintf("the initial value is %s; set it with --initial", initial))
	}
	if c := out.Culprit(); open && c != nil && !strings.HasPrefix(c.Operation.Result.Value, versionMark) {
		h.Begin(c.Operation.Result.Value)
		if h.check(c.Operation.Result.Value, budget).Verdict == checker.VerdictLinearizable {
			assumptions = append(assumptions, fmt.Sprintf("the initial value is %s; passes with --initial %s",
				h.codec.format(h.encode(initial)), shellWord(c.Value)))
		}
		h.Begin(h.encode(initial))
	}
	return append(assumptions, h.openChoices(out, budget)...)
}

func shellWord(s string) string {
	if numeric(s) {
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}
