package reference_test

import (
	"io/fs"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/reference"
	"raftsim/internal/failure"
	"raftsim/internal/wire"
)

//go:generate go test ./integration -run TestManualIsCurrent -update

const root = "../../.."

func TestFreeTextIsAnEllipsis(t *testing.T) {
	for detail, want := range map[string]string{
		"the members are {text}{other_text}":                 "the members are …\n",
		"{text}; {node} expected {voters}{other_text}":       "NODE expected VOTERS …\n",
		"{node} applied {text}, but {peer} {other_text} too": "NODE applied …, but PEER … too\n",
	} {
		require.Contains(t, reference.ExplainKind(&failure.Kind{Check: "c", Code: "k", Detail: detail}), "  "+want)
	}
}

func TestCodeWithoutNotesIsExplained(t *testing.T) {
	require.Equal(t, `new-check/new-code
  Message:  NODE counts VOTERS twice
  Rule:     In Raft, a vote counts once.
  Source:   paper §5.2
`, reference.ExplainKind(&failure.Kind{
		Check: "new-check", Code: "new-code", Detail: "{node} counts {voters:and} twice",
		Summary: "{node} counts twice (paper §5.2)", Rule: "in Raft, a vote counts once",
	}))
}

func TestRunsDifferIsExplained(t *testing.T) {
	for _, word := range []string{"runs-differ", "determinism/runs-differ"} {
		require.Contains(t, strings.Join(reference.ExplainFailure(word), ""), "Map iteration order", word)
	}
}

// exemptionName matches a constant of the type exemption, and a literal that is appended to a list of exemptions.
var exemptionName = regexp.MustCompile(`(?:\bExemption += |\b[eE]xempt[A-Z]\w* += |[eE]xemptions\)?, )"([a-z-]+)"`)

func TestEveryExemptionIsDeclared(t *testing.T) {
	used := map[string]bool{}
	tree := os.DirFS(root)
	err := fs.WalkDir(tree, "internal", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || path.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go") {
			return err
		}
		source, err := fs.ReadFile(tree, name)
		if strings.Contains(string(source), "xempt") {
			for _, m := range exemptionName.FindAllSubmatch(source, -1) {
				used[string(m[1])] = true
			}
		}
		return err
	})
	require.NoError(t, err)
	for _, name := range (^wire.Habits(0)).Names() {
		used[name] = true
	}
	var declared []string
	for _, e := range failure.Caveats() {
		if !slices.Contains(failure.Retired(), e) {
			declared = append(declared, e.Name)
		}
	}
	require.ElementsMatch(t, slices.Collect(maps.Keys(used)), declared, "list them in internal/failure/exemptions.go")
}

func TestTableFormats(t *testing.T) {
	long := strings.Repeat("k", 35)
	table := reference.Table{Title: "Keys.", Header: []string{"key", "meaning", "default"}, Rows: [][]string{
		{"a.reads", "x|y", "1"}, {long, strings.Repeat("word ", 19), ""},
	}}
	require.Equal(t, "Keys.\n  a.reads  x|y\n           default: 1\n  "+long+"\n          "+
		strings.Repeat(" word", 18)+"\n           word\n", table.Text())
	require.Equal(t, "| key | meaning | default |\n|---|---|---|\n| `a.reads` | x\\|y | 1 |\n",
		table.Find("reads").Markdown())
	require.Empty(t, table.Find("eads").Rows)
}

func TestMarkdownMergesSiblingKeys(t *testing.T) {
	table := reference.Table{Header: []string{"key", "meaning"}, Rows: [][]string{
		{"a.x.read", "Reads."}, {"a.x.cas", "Swaps."}, {"a.y.read", "Reads."}, {"a.y.cas", "Fails."},
	}}
	require.Equal(t, "| key | meaning |\n|---|---|\n| `a.x.read`, `a.y.read` | Reads. |\n| `a.x.cas` | Swaps. |\n"+
		"| `a.y.cas` | Fails. |\n", table.Markdown())
}

func TestNumberedLinesAreKept(t *testing.T) {
	table := reference.Table{Title: "Rules.", Sections: true, Rows: [][]string{
		{"a", "Rule.\n1. " + strings.Repeat("word ", 20) + "\n2. End."},
	}}
	require.Equal(t, "Rules.\n  a  Rule.\n     1."+strings.Repeat(" word", 18)+"\n        word word\n     2. End.\n",
		table.Text())
	require.Equal(t, "### a\n\nRule.\n\n1."+strings.Repeat(" word", 19)+"\n   word\n2. End.\n", table.Markdown())
}

func TestGlossaryIsShort(t *testing.T) {
	var terms []string
	for _, row := range reference.Glossary().Rows {
		terms = append(terms, reference.Terms(row)...)
	}
	require.LessOrEqual(t, len(terms), 25, "a term that the guides do not need belongs in FurtherTerms")
	for _, term := range terms {
		require.Empty(t, reference.FurtherTerms().Find(term).Rows, "%s has two definitions", term)
	}
}
