package sweep

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestCSVCellsAreNotFormulas(t *testing.T) {
	for _, formula := range []string{"=1+1", "+SUM(A1)", "-1+2", "@x", "\t=1", " =1"} {
		require.Equal(t, "'"+formula, asText(formula))
	}
	for _, constant := range []string{"", "150ms..300ms", "-5%", "+1.5s", "-3", "raftsim replay x.yaml@a=1"} {
		require.Equal(t, constant, asText(constant))
	}
}
