package render

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestSlowRatesDoNotRoundToZero(t *testing.T) {
	for rate, want := range map[float64]string{
		0: "", 1234.4: ", 1234 runs/s", 1.5: ", 1.5 runs/s", 0.25: ", 15.0 runs/min", 1.0 / 300: ", 12.0 runs/h",
	} {
		require.Equal(t, want, rateClause(rate))
	}
}
