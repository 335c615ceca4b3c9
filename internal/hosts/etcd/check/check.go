package check

import (
	"cmp"
	"fmt"
	"slices"

	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

// Violation is a guarantee that did not hold.
type Violation struct {
	Kind   *failure.Kind
	Fields failure.Fields
}

// Result is the outcome of [Run].
type Result struct {
	// Violations has the earliest violation of each kind, in the order of their times.
	Violations []Violation
	// Verified counts the responses that were compared with the model, and Skipped those that depend on unknown keys.
	Verified, Skipped int
	// Truncated is set if a broken revision has left the rest of the history unchecked.
	Truncated bool
}

// checker holds the state of one pass over a history.
type checker struct {
	*History
	Result
	log       revisionLog
	store     *store
	leases    map[int64]*lease
	compacted compactions
}

// Run checks a history. Where the members disagree about a revision, or a write departs from the model, no later state
// is defined. Run then reports that, and checks only what happened before.
func Run(h *History) Result {
	c := &checker{History: h, leases: map[int64]*lease{}}
	broken := c.collectRevisions()
	if broken == nil {
		broken = c.replay()
	}
	if broken != nil {
		r := Run(h.until(c.log.intactUntil(broken)))
		r.add(broken.Violation)
		r.Truncated = true
		return r
	}
	c.checkRealTime()
	c.collectCompactions()
	c.checkWatches()
	c.checkCompactions()
	c.checkHashes()
	c.checkStatuses()
	c.checkLeases()
	return c.Result
}

// finding is a violation under construction.
type finding struct {
	Violation
	at Moment
}

// found describes a violation that a client of a node could see at a moment.
func found(kind *failure.Kind, node raftdef.NodeID, at Moment, revision int64, format string, args ...any) *finding {
	fields := failure.Fields{Node: node, To: at.At, Count: uint64(revision), Text: fmt.Sprintf(format, args...)}
	fields.Events = []uint64{at.Event}
	return &finding{Violation{kind, fields}, at}
}

// because adds the evidence.
func (f *finding) because(format string, args ...any) *finding {
	f.Fields.OtherText = fmt.Sprintf(format, args...)
	return f
}

func (c *checker) report(f *finding) { c.add(f.Violation) }

func (r *Result) add(v Violation) {
	i := slices.IndexFunc(r.Violations, func(other Violation) bool { return other.Kind == v.Kind })
	switch {
	case i < 0:
		r.Violations = append(r.Violations, v)
	case v.Fields.To < r.Violations[i].Fields.To:
		r.Violations[i] = v
	}
	slices.SortStableFunc(r.Violations, func(a, b Violation) int { return cmp.Compare(a.Fields.To, b.Fields.To) })
}
