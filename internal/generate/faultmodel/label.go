package faultmodel

import (
	"slices"

	"raftsim/scenarios/subject"
)

const (
	labelStart = "outside the fault model ("
	labelEnd   = "): "
)

// Label prefixes a failure's message with the faults outside the subject's model that preceded it, if there are any.
func Label(detail string, faults []subject.Fault) string {
	if len(faults) == 0 {
		return detail
	}
	faults = slices.Compact(slices.Sorted(slices.Values(faults)))
	return labelStart + Join(faults, ", ") + labelEnd + detail
}
