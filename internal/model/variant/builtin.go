package variant

import "raftsim/raft/raftdef"

// BuiltInFile holds the declaration of the built-in Raft.
const BuiltInFile = "raft/variant.go"

var builtIn *raftdef.Variant

// SetBuiltIn passes in the declaration of the built-in Raft, which the testbed cannot import. A nil subject stands for
// that Raft, so no value can carry it. No run may be in progress.
func SetBuiltIn(v raftdef.Variant) {
	// determinism: it is set while packages are initialized
	builtIn = OrNil(&v)
}

// BuiltIn returns the declaration of the built-in Raft, or nil if it has none.
func BuiltIn() *raftdef.Variant { return builtIn }
