package capability

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestRemedyIsOfferedOnlyIfItSuffices(t *testing.T) {
	s := Set{Hints: []Hint{{Roles, Gap{Remedy: "set a pattern"}}}}
	require.Equal(t, Gap{"nodes do not report their roles", "set a pattern"}, s.Need(Roles))
	require.Equal(t, Gap{"nodes do not report their logs", observe}, s.Need(Roles|Logs))
}
