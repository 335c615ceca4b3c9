package sweep

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/script"
)

func TestScenarioCanLimitEveryMetric(t *testing.T) {
	for _, m := range metrics {
		limit := `"< 5"`
		if m.isDuration() {
			limit = `"< 5s"`
		}
		text := "name: limits\nduration: 1s\nclients: {count: 1}\nexpect: {" + m.Name() + ": " + limit + "}\n"
		s, err := script.Read("limits.yaml", []byte(text))
		require.NoError(t, err)
		formatted, err := script.Read("formatted.yaml", script.Format(s))
		require.NoError(t, err)
		require.Equal(t, s.Expect[1].Want, formatted.Expect[1].Want)
	}
}
