package assess

import (
	"fmt"

	"raftsim/internal/model/obligation"
)

// RuleCount says how many of the rules that apply to a subject were tested.
type RuleCount struct {
	// Applicable leaves out only the rules that cannot apply. A waived or skipped rule can still be broken.
	Applicable uint64 `json:"applicable"`
	// Tested includes Partly, the rules of which only some situations arose.
	Tested uint64 `json:"tested"`
	Partly uint64 `json:"partly"`
	// leftOut counts the applicable rules whose gap the user has declared.
	leftOut uint64
}

// CountRules counts the rules of a default run. It returns the zero value for any other request.
func (r *Runner) CountRules() (n RuleCount) {
	for _, row := range r.Rows {
		if !r.Default || !row.IsRule() {
			continue
		}
		line := row.Line()
		tested := row.tookPlace() || line.State == obligation.Failed
		moot := line.State == obligation.NotApplicable && !row.ruleIsWaived()
		if moot || !tested && row.topic() == snapshotTopic && r.lacksSnapshots() {
			continue
		}
		n.Applicable++
		if tested {
			n.Tested++
		} else if row.ruleIsLeftOut() {
			n.leftOut++
		}
		if tested && line.Incomplete() && !line.warned {
			n.Partly++
		}
	}
	return n
}

// TooFewRules describes a count for which [RuleCount.TooFew] holds.
const TooFewRules = "fewer than half of the rules were tested"

// TooFew reports whether a result without a failure is incomplete instead of a pass.
func (n RuleCount) TooFew() bool { return 2*n.Tested < n.Applicable-n.leftOut }

func (n RuleCount) String() string {
	text := fmt.Sprintf("%d of %s tested", n.Tested, count(n.Applicable, "rule"))
	if n.Partly > 0 {
		text += fmt.Sprintf(", %d of them in part", n.Partly)
	}
	return text
}
