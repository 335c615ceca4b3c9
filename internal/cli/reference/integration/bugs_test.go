package integration_test

import (
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/reference"
)

const bugsPage = "docs/bugs/README.md"

// bugCounts counts the rows of bugsPage, by whether the bug was known and whether it is confirmed.
func bugCounts(t *testing.T) reference.Table {
	text, err := os.ReadFile(path.Join(root, bugsPage))
	require.NoError(t, err)
	var known, unknown [3]int
	for line := range strings.Lines(string(text)) {
		if !strings.HasPrefix(line, "| [") {
			continue
		}
		cells := strings.Split(line, "|")
		require.Len(t, cells, 5, line)
		column := slices.Index([]string{"yes", "in part", "no"}, strings.TrimSpace(cells[3]))
		require.NotEqual(t, -1, column, "the last cell must be yes, in part or no: %s", line)
		if strings.TrimSpace(cells[2]) == "" {
			unknown[column]++
		} else {
			known[column]++
		}
	}
	row := func(title string, n [3]int) []string {
		return []string{title, strconv.Itoa(n[0]), strconv.Itoa(n[1]), strconv.Itoa(n[2])}
	}
	return reference.Table{
		Name:   "bug-counts",
		Header: []string{"write-ups", "confirmed without raftsim", "in part", "not confirmed"},
		Rows:   [][]string{row("known before", known), row("no report known", unknown)},
	}
}
