package faultmodel

import (
	"slices"
	"strings"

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

// Unlabel returns a message without the prefix that [Label] added.
func Unlabel(detail string) string {
	if _, rest, ok := strings.Cut(detail, labelEnd); ok && strings.HasPrefix(detail, labelStart) {
		return rest
	}
	return detail
}
