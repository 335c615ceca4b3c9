package catalog

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestCompletePrefersAnExactName(t *testing.T) {
	names := []string{"backup", "lab/backup", "lab/count", "lab/figure-8", "paper/figure-8"}
	for name, want := range map[string]string{
		"backup": "backup", "lab/backup": "lab/backup", "count": "lab/count", "paper/figure-8": "paper/figure-8",
	} {
		got, err := Complete(name, names)
		require.NoError(t, err, name)
		require.Equal(t, want, got, name)
	}
	_, err := Complete("figure-8", names)
	require.EqualError(t, err, "several built-in scenarios have this name: lab/figure-8, paper/figure-8")
	_, err = Complete("figure-9", names)
	require.EqualError(t, err, "no such file or built-in scenario: did you mean figure-8?")
}
