package workload

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestReadBackTellsValuesApart(t *testing.T) {
	for contents, want := range map[string]bool{
		"c1-1": true, "c2-5c1-1": true, "c1-1c2-5": true, "": false, "c1-17": false, "c1-17c2-5": false, "c11-1": false,
	} {
		require.Equal(t, want, containsValue(contents, "c1-1"), contents)
	}
	for contents, want := range map[string]string{"": "", "c1-1": "c1-1", "c1-17...": "c1-17", "c1-1c2-5": "c1-1"} {
		require.Equal(t, want, valueName(contents))
	}
}
