package console

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestWrapLinesKeepsEveryWord(t *testing.T) {
	long := "  " + strings.Repeat("word ", 30) + "end"
	first, second, _ := strings.Cut(WrapLines(long), "\n")
	require.LessOrEqual(t, ColumnsOf(first), ScreenColumns)
	require.Equal(t, long, first+" "+strings.TrimPrefix(second, "    "))
	require.Equal(t, ScreenColumns, ColumnsOf(Red+strings.Repeat("é", ScreenColumns)+plain))
}
