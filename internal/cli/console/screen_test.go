package console

import (
	"strings"
	"testing"

	"raftsim/internal/util/phrase"

	"github.com/stretchr/testify/require"
)

func TestWrapLinesKeepsEveryWord(t *testing.T) {
	long := "  " + strings.Repeat("word ", 30) + "end"
	first, second, _ := strings.Cut(WrapLines(long), "\n")
	require.LessOrEqual(t, phrase.ColumnsOf(first), ScreenColumns)
	require.Equal(t, long, first+" "+strings.TrimPrefix(second, "    "))
	require.Equal(t, ScreenColumns, phrase.ColumnsOf(Red+strings.Repeat("é", ScreenColumns)+plain))
}
