package sharing

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestSliceWithSpareCapacityIsFound(t *testing.T) {
	const earlier = 65
	kept := make([]*int, earlier, 2*earlier)
	Alone(func() {
		require.True(t, KeptByTest(func() { kept = append(kept, new(1)) }, earlier))
		require.False(t, KeptByTest(func() { kept = append([]*int(nil), new(1)) }, earlier))
	})
}
