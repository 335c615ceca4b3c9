package reference

import (
	"maps"
	"slices"
)

var ExplainKind = explainKind

// AnnotatedIDs returns the failure IDs that have a note.
func AnnotatedIDs() []string {
	return slices.AppendSeq(slices.Collect(maps.Keys(conditions)), maps.Keys(causes))
}
