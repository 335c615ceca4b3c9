package integration_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	_ "raftsim/internal/cli/full" // defines the failure kinds of every package
	"raftsim/internal/cli/reference"
	"raftsim/internal/failure"
)

func TestEveryCheckIsDescribed(t *testing.T) {
	for _, row := range reference.Checks().Rows {
		require.NotEmpty(t, row[1], "add %s to checkNotes", row[0])
		require.NotEmpty(t, row[2], "no evidence suffices for %s; give its note a needs", row[0])
	}
}

func TestNotesNameExistingCodes(t *testing.T) {
	require.Subset(t, reference.FailureWords(), reference.AnnotatedIDs())
}

func TestEveryCodeIsExplained(t *testing.T) {
	for _, k := range failure.Kinds() {
		parts := reference.ExplainFailure(k.Check + "/" + k.Code)
		require.Len(t, parts, 1)
		require.Contains(t, parts[0], "Rule:")
		require.NotRegexp(t, `\{[a-z_]+|TEXT`, parts[0], "a placeholder is left")
	}
}
