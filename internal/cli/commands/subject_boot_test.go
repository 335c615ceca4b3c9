package commands

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
	"raftsim/internal/model/capability"
	"raftsim/scenarios/subject"
)

func TestNoDeclarationReplacesASubjectByTheBuiltInRaft(t *testing.T) {
	inFolder(t, map[string]string{"calm.yaml": calm})
	under := broken()
	under.Declared = new((*subject.Subject)(nil).Capabilities())
	require.False(t, under.Capabilities().HasAny(capability.Internals|capability.Reference))
	require.Equal(t, console.ExitViolation, mysim(t, under, "run", "calm.yaml", "--seed", "1").code)
}
