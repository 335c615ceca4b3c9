package invariants

import (
	"slices"
	"strings"

	"raftsim/internal/failure"
	"raftsim/internal/util/quorums"
	"raftsim/raft/raftdef"
)

// declaration holds the parts of a [raftdef.Variant] that the invariants need.
type declaration struct {
	quorums        *quorums.Table
	commitMessages []raftdef.MessageKind
	waived         []string
	// broken is the latest waived clause that a check has seen broken, or "".
	broken string
}

// Declare adapts the checks to a variant's Quorums, CommitMessages and Waive. Call it before the first observation. It
// fails if the quorums do not intersect with these knobs. Waivers of the five safety properties, and of the other
// clauses that guard committed data, have no effect.
func (c *Checker) Declare(v raftdef.Variant, knobs raftdef.KnobValues) (err error) {
	d := declaration{commitMessages: v.CommitMessages}
	for _, clause := range v.Waive {
		if check, code, _ := strings.Cut(clause, "/"); failure.Waivable(check, code) {
			d.waived = append(d.waived, clause)
		}
	}
	if v.Quorums != nil {
		d.quorums, err = quorums.New(func(voters int) (int, int) { return v.Quorums(voters, knobs) })
	}
	if err == nil {
		c.declaration = d
	}
	return err
}

// unwaived returns v, or nil if the variant waives its clause. It is for a check that cannot report v yet.
func (c *Checker) unwaived(v *Violation) *Violation {
	if v != nil && c.waives(v) {
		return nil
	}
	return v
}

// waives reports whether the variant waives the clause of a violation, and if so records it.
func (c *Checker) waives(v *Violation) bool {
	i := slices.Index(c.waived, v.Property+"/"+v.Code)
	if i >= 0 {
		c.broken = c.waived[i]
	}
	return i >= 0
}

// BrokenWaiver returns a clause that was broken but not reported, because the variant waives it, or "". In a batch of
// inputs, it may also return a clause that one of those inputs has satisfied.
func (c *Checker) BrokenWaiver() string { return c.broken }

// commitsAsDeclared reports whether one of the variant's CommitMessages justifies a step's commit index. The check
// committed-entries compares the entry with the committed one. If no node has committed it before, that check counts
// its copies, which is safe only for an entry of the current term (Raft paper §5.4.2).
func (c *Checker) commitsAsDeclared(s *step, a *arrival) bool {
	declared := func(in batched) bool { return slices.Contains(c.commitMessages, in.kind) }
	return (slices.Contains(c.commitMessages, a.kind) || slices.ContainsFunc(s.n.batch, declared)) &&
		(s.claim == 0 || s.n.log.term(s.claim) == s.o.Term)
}
