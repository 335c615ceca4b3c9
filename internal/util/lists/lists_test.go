package lists

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAppendNewKeepsTheFirstOccurrence(t *testing.T) {
	require.Equal(t, []int{2, 1, 3}, AppendNew([]int{2, 1}, 1, 3, 2, 3))
	require.Nil(t, AppendNew([]int(nil)))
}
