package invariants

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestRollbackKeepsTheInitialConfiguration(t *testing.T) {
	c, err := New(3, nil)
	require.NoError(t, err)
	c.PutBack(Moment{}, 1)
	require.Len(t, c.birth(c.node(1)).Voters, 3)
	c.Wiped(Moment{}, 1)
	c.PutBack(Moment{}, 1)
	require.Empty(t, c.birth(c.node(1)).Voters)
}
