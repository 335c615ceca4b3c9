package narrative

import (
	"slices"

	"raftsim/checker"
)

// OutdatedRead returns the operations that the summary of an out-of-date read names: the read, and the newer operation
// that it has missed. source wrote the value that was read, and may be nil. All are nil for another violation.
func (v *Violation) OutdatedRead() (source, newer, read *checker.Operation) {
	_, read, newer = contradiction(v)
	if newer == nil {
		return nil, nil, nil
	}
	others := slices.DeleteFunc(slices.Concat(v.Before, v.Contradicting), func(o checker.Operation) bool {
		return o == *read || o == *newer
	})
	return writer(read.Result.Value, nil, others), newer, read
}
