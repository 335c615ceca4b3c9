package verdict

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/model/capability"
)

// This file covers deliberate designs: it tells users how to declare one, and names the declarations in results.

// adviseDeclaration adds the setting that declares a failure to be the subject's design, if there is one.
func (r *Run) adviseDeclaration(f *Failure) {
	caps := r.watch.Capabilities()
	// A host that monitors the nodes supplies their client, so the user has no design to declare.
	serverFile := caps.Has(capability.ServerFile) && caps.Monitored == nil
	var design, waiver string
	switch f.Code {
	case "answered-before-commit":
		if serverFile {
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

// reportWaivers names each waiver of a server file. Those of whole checks may be listed as unchecked already.
func (r *Run) reportWaivers(res *Result) {
	caps := r.opts.Subject.Capabilities()
	if !caps.Has(capability.ServerFile) || len(caps.Waived) == 0 {
		return
	}
	res.Exemptions = append(slices.Clip(res.Exemptions), "waived")
	for _, name := range caps.Waived {
		if !slices.ContainsFunc(res.NotJudged, func(line string) bool { return strings.HasPrefix(line, name+": ") }) {
			res.NotJudged = append(res.NotJudged, name+": "+caps.Check(name).Reason)
		}
	}
}
