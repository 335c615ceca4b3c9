package assess

import (
	"raftsim/internal/engine/provoke"
	"raftsim/internal/generate/cases"
	"raftsim/internal/model/rule"
	"raftsim/scenarios/subject"
)

// memberRulePaths returns the rules of membership for which the subject has the operations, and the user allows them.
// [Runner.Omissions] names the other operations in one line.
func (r *Runner) memberRulePaths() (paths []string) {
	under := r.subject()
	for _, x := range rule.All() {
		fault := subject.FaultMembership
		if x.Needs&rule.Transfers != 0 {
			fault = subject.FaultTransfer
		}
		if x.Area == rule.Membership && provoke.HasOperations(under, &x) && r.Faults.Allows(under, fault) {
			paths = append(paths, cases.RuleGroup+"/"+x.Name)
		}
	}
	return paths
}
