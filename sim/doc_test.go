package sim_test

import (
	"os"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"
)

// go doc does not show the methods of an alias, so the package comment repeats them.
func TestPackageCommentListsEveryMethod(t *testing.T) {
	comment, err := os.ReadFile("doc.go")
	require.NoError(t, err)
	source, err := os.ReadFile("../raft/nodeenv/env.go")
	require.NoError(t, err)
	interfaces := regexp.MustCompile(`(?s)type (Env|Process|Message) interface \{.*?\n\}`).FindAll(source, -1)
	require.Len(t, interfaces, 3)
	for _, declaration := range interfaces {
		for _, method := range regexp.MustCompile(`\t[A-Z].*`).FindAll(declaration, -1) {
			require.Contains(t, string(comment), string(method))
		}
	}
}
