package explain

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestServicesFollowTheFirstMention(t *testing.T) {
	require.Equal(t, `"n1 x": n2 (b) voted for n1 (a), then n1 and n3 for n9`,
		withServices(`"n1 x": n2 voted for n1, then n1 and n3 for n9`, []string{"a", "b", ""}))
}
