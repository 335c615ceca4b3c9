package commands

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/assess"
)

func TestLackOfAWriteShortensOnlyTheDefaultEffort(t *testing.T) {
	var f runFlags
	require.Equal(t, assess.Normal, f.chosenEffort(true))
	f.byDefault = true
	require.Equal(t, assess.Quick, f.chosenEffort(true))
	require.Equal(t, assess.Normal, f.chosenEffort(false))
	f.effort.Given, f.effort.Value = true, assess.Normal
	require.Equal(t, assess.Normal, f.chosenEffort(true))
}
