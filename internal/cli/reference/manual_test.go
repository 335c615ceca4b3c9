package reference_test

import (
	"flag"
	"os"
	"path"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/commands"
	"raftsim/internal/cli/full"
	"raftsim/internal/cli/reference"
)

//go:generate go test -run TestManualIsCurrent -update .

var update = flag.Bool("update", false, "rewrite the generated tables of the manual")

func TestManualIsCurrent(t *testing.T) {
	for page, topics := range map[string][]reference.Topic{
		"docs/checks.md":      commands.Topics(),
		"docs/server-file.md": full.Topics(),
	} {
		had, err := os.ReadFile(path.Join(root, page))
		require.NoError(t, err)
		want := string(had)
		for _, topic := range topics {
			for _, table := range topic.Tables {
				begin, end := "<!-- generated: "+table.Name+" -->\n", "<!-- end -->\n"
				before, rest, _ := strings.Cut(want, begin)
				_, after, found := strings.Cut(rest, end)
				require.True(t, found, "%s lacks %s followed by %s", page, begin, end)
				want = before + begin + "\n" + table.Markdown() + "\n" + end + after
			}
		}
		if *update {
			require.NoError(t, os.WriteFile(path.Join(root, page), []byte(want), 0o666))
			continue
		}
		require.Equal(t, want, string(had), "%s is out of date: run go generate ./internal/cli/reference", page)
	}
}
