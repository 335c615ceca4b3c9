package reference

import (
	"maps"
	"slices"
)

// AnnotatedIDs returns the failure IDs that have a note, so that a test can compare them with the defined ones.
func AnnotatedIDs() []string {
	return append(slices.Sorted(maps.Keys(conditions)), slices.Sorted(maps.Keys(causes))...)
}
