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

// AppendLabel is like [Label] for a message that must keep its start.
func AppendLabel(detail string, faults []subject.Fault) string {
	if len(faults) == 0 {
		return detail
	}
	return detail + "; " + strings.TrimSuffix(Label("", faults), ": ")
}

// LabelFirst converts a message of [AppendLabel] to the form of [Label], which known failures quote.
func LabelFirst(message string) string {
	detail, label, found := strings.Cut(message, "; "+labelStart)
	if !found {
		return message
	}
	faults, rest, _ := strings.Cut(label, ")")
	return labelStart + faults + labelEnd + detail + rest
}
