package retest

import (
	"slices"
	"strings"

	"raftsim/internal/engine/observe"
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
)

// waiver returns the subject's waiver that keeps every run from reporting the failure, or "". A failure without a code
// may be any clause of its check. A waived expectation is a gap of each run instead.
func (f *Finding) waiver(caps capability.Set) string {
	if v := caps.Variant; v != nil {
		for _, clause := range v.Waive {
			if clause == f.ID() || (f.Code == "" && strings.HasPrefix(clause, f.Check+"/")) {
				return clause
			}
		}
	}
	names := []string{f.Check}
	if kind := failure.Lookup(f.Check, f.Code); kind != nil {
		names = append(names, kind.WaivedWith)
	}
	if f.Check == script.Promises {
		part, _ := observe.PromisePart(f.Code)
		names = append(names, part)
	}
	if i := slices.IndexFunc(names, caps.Waives); i >= 0 {
		return names[i]
	}
	return ""
}
