package fileop

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestShortCount(t *testing.T) {
	for name, c := range map[string]struct{ offset, size, fileSize, want int64 }{
		"across a block boundary":   {4000, 200, 1 << 20, 96},
		"up to a block boundary":    {4000, 96, 1 << 20, 0},
		"an appended record":        {30, 30, 30, 15},
		"records that fill a block": {64, 32, 64, 0},
		"whole sectors":             {512, 1536, 512, 512},
		"a small new file":          {0, 30, 0, 0},
		"in place":                  {30, 30, 60, 0},
		"nothing":                   {30, 0, 30, 0},
	} {
		require.Equal(t, c.want, ShortCount(c.offset, c.size, c.fileSize), name)
	}
}
