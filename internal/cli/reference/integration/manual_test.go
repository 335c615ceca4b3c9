package integration_test

import (
	"flag"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/commands"
	"raftsim/internal/cli/full"
	"raftsim/internal/cli/reference"
	"raftsim/internal/model/rule"
)

const root = "../../../.."

var update = flag.Bool("update", false, "rewrite the generated tables of the manual")

// onlyInTerminal lists the topics for which the manual refers to raftsim docs.
var onlyInTerminal = []string{
	"codes", "states", "rule-steps", "rule-situations", "exemptions", "json", "cases", "interruptions", "labels",
	"shapes", "hidden-gaps",
}

// ruleCounts counts the rules by the stage in which a server gets them.
func ruleCounts() reference.Table {
	all, later := rule.All(), 0
	for _, r := range all {
		if r.Later {
			later++
		}
	}
	return reference.Table{
		Name: "rule-counts", Header: []string{"kind", "rules"},
		Rows: [][]string{{"basic", strconv.Itoa(len(all) - later)}, {"all", strconv.Itoa(len(all))}},
	}
}

func TestManualIsCurrent(t *testing.T) {
	tables := []reference.Table{bugCounts(t), ruleCounts()}
	for _, topic := range append(commands.Topics(), full.Topics()...) {
		if !slices.Contains(onlyInTerminal, topic.Name) {
			tables = append(tables, topic.Tables...)
		}
	}
	pages := []string{
		"docs/glossary.md", "docs/reference/checks.md", "docs/reference/fuzzing.md", "docs/reference/results.md",
		"docs/reference/rules.md", "docs/reference/server-file.md", "docs/many-machines.md", bugsPage,
		"scenarios/mutants/README.md",
	}
	for _, page := range pages {
		had, err := os.ReadFile(path.Join(root, page))
		require.NoError(t, err)
		want := string(had)
		tables = slices.DeleteFunc(tables, func(table reference.Table) bool {
			begin, end := "<!-- generated: "+table.Name+" -->\n", "<!-- end -->\n"
			before, rest, _ := strings.Cut(want, begin)
			_, after, found := strings.Cut(rest, end)
			if found {
				want = before + begin + "\n" + table.Markdown() + "\n" + end + after
			}
			return found
		})
		if *update {
			require.NoError(t, os.WriteFile(path.Join(root, page), []byte(want), 0o666))
			continue
		}
		require.Equal(t, want, string(had), "%s is out of date: run go generate ./internal/cli/reference", page)
	}
	for _, table := range tables {
		t.Errorf("no page has <!-- generated: %s --> followed by <!-- end -->", table.Name)
	}
}
