package verdict

import (
	"cmp"
	"fmt"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/obligation"
)

// This file covers deliberate designs: it tells users how to declare one, and names the declarations in results.

// waitingAnswers is the number of writes, each answered after its commit, that rule out early answers as a design.
const waitingAnswers = 3

// adviseDeclaration adds the setting that declares a failure to be the subject's design, if there is one.
func (r *Run) adviseDeclaration(f *Failure) {
	caps := r.watch.Capabilities()
	// A host that monitors the nodes supplies their client, so the user has no design to declare.
	serverFile := caps.Has(capability.ServerFile) && caps.Monitored == nil
	var design, waiver string
	switch f.Code {
	case "answered-before-commit":
		if serverFile && f.Fields.Count < waitingAnswers {
			f.Detail += "; if an answer promises no commit by design, set client: {writes: early}"
		}
	case "removed-leader-leads":
		design, waiver = "a removed leader is stopped from outside", capability.PromiseRemovedLeader
	case "successor-lags":
		design, waiver = "a transfer does not wait for its successor", capability.PromiseTransfer
	}
	switch {
	case waiver == "":
	case serverFile:
		f.Detail += fmt.Sprintf("; if %s by design, set waive: [%s]", design, waiver)
	case !caps.HasAny(capability.ServerFile | capability.Reference):
		f.Detail += fmt.Sprintf("; if %s by design, add %s to the subject's Unjudged", design, waiver)
	}
}

// addWaivers names each waiver in the plan. A server file's are listed even if the run had no use for the check.
func (r *Run) addWaivers() {
	caps := r.opts.Subject.Capabilities()
	for _, name := range caps.Waived {
		listed := r.plan.Find(obligation.Part, name) != nil
		if r.plan.Find(obligation.Check, name) != nil || !listed && !caps.Has(capability.ServerFile) {
			continue
		}
		o, gap := r.plan.Of(obligation.Part, name), caps.Check(name)
		o.State, o.Reason, o.Remedy, o.Waived = obligation.NotApplicable, cmp.Or(o.Reason, gap.Reason), gap.Remedy, true
	}
}
