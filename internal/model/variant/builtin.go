package variant

import (
	"slices"

	"raftsim/raft/raftdef"
)

// BuiltInFile holds the declaration of the built-in Raft.
const BuiltInFile = "raft/variant.go"

var (
	builtIn *raftdef.Variant
	// builtInCounters outlast a declaration that a test replaces, because the Raft goes on counting.
	builtInCounters []string
)

// SetBuiltIn passes in the declaration of the built-in Raft, which the testbed cannot import. A nil subject stands for
// that Raft, so no value can carry it. No run may be in progress.
func SetBuiltIn(v raftdef.Variant) {
	// determinism: it is set while packages are initialized
	builtIn, builtInCounters = OrNil(&v), append(builtInCounters, v.Counters...)
}

// BuiltIn returns the declaration of the built-in Raft, or nil if it has none.
func BuiltIn() *raftdef.Variant { return builtIn }

// BuiltInCounts reports whether the built-in Raft has declared a counter.
func BuiltInCounts(name string) bool { return slices.Contains(builtInCounters, name) }
