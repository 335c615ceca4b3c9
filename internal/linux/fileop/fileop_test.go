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

func TestSettingsSelectOperations(t *testing.T) {
	for _, c := range []struct {
		setting string
		op      Op
		want    Outcome
	}{
		{"read-only", Op{Kind: Open, Writable: true}, ReadOnly},
		{"read-only", Op{Kind: Open}, Succeed},
		{"read-only", Op{Kind: Read}, Succeed},
		{"read-only", Op{Kind: Remove}, ReadOnly},
		{"sync-no-space", Op{Kind: Sync, Space: FitsInPlace}, NoSpace},
		{"sync-no-space", Op{Kind: Sync}, Succeed},
		{"open", Op{Kind: Open}, Fail},
		{"short-write", Op{Kind: Open}, Succeed},
	} {
		require.Equal(t, c.want, ErrorNamed(c.setting).OutcomeOf(c.op), "%+v", c)
	}
	require.EqualValues(t, 128, ErrorNamed("short-write"), "stored traces have this number")
}

func TestEveryKindHasAUsualError(t *testing.T) {
	for kind := range Kinds {
		require.True(t, Op{Kind: kind, Space: NeedsBlocks}.Can(Fail), kind)
	}
}
