package assess

import (
	"raftsim/internal/engine/rules"
	"raftsim/internal/engine/rules/membership"
	"raftsim/internal/generate/cases"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

// memberRulePaths returns the rules of membership that apply to the subject. [Runner.Omissions] names the operations
// that it lacks in one line.
func (r *Runner) memberRulePaths() (paths []string) {
	for _, x := range rule.All() {
		if x.Area == rule.Membership && r.appliesMemberRule(&x) {
			paths = append(paths, cases.RuleGroup+"/"+x.Name)
		}
	}
	return paths
}

// appliesMemberRule reports whether the subject has the operations that a rule needs, and the user allows them. A rule
// that needs no operation applies wherever it can be checked.
func (r *Runner) appliesMemberRule(x *rule.Rule) bool {
	under := r.subject()
	switch {
	case x.Needs&rule.Transfers != 0:
		return membership.HasOperations(under, x) && r.Faults.Allows(under, subject.FaultTransfer)
	case x.Needs&rule.Members != 0:
		return membership.HasOperations(under, x) && r.Faults.Allows(under, subject.FaultMembership)
	}
	return !rules.Gap(under, under.Capabilities(), script.Rule{Name: x.Name}).Open()
}
