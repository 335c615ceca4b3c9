package capability_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/capability"
)

func TestWaivedCheckDoesNotApply(t *testing.T) {
	set := capability.Set{Have: capability.NodeState, Waived: []string{"monotonic"}}
	require.True(t, set.Check("monotonic").Open())
	require.False(t, set.Check("log-matching").Open())
}

func TestGapNamesTheSubjectsOwnRemedy(t *testing.T) {
	hint := capability.Hint{For: capability.Wire, Gap: capability.Gap{Reason: "peers use TLS", Remedy: "turn TLS off"}}
	want := capability.Gap{Reason: "nodes do not report their roles, and peers use TLS", Remedy: "turn TLS off"}
	require.Equal(t, want, capability.Set{Hints: []capability.Hint{hint}}.Leader())
}
