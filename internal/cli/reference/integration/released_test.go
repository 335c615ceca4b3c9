package integration_test

import (
	"os"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"raftsim/internal/failure"
)

// Known-failure files name codes and messages. The list holds every code of the release with each of its wordings.
func TestReleasedCodesAndWordingsRemain(t *testing.T) {
	list, err := os.ReadFile("testdata/wordings-f599a76c.txt")
	require.NoError(t, err)
	require.NotEmpty(t, list)
	for line := range strings.Lines(string(list)) {
		id, quoted, _ := strings.Cut(strings.TrimSpace(line), " ")
		check, code, _ := strings.Cut(id, "/")
		wording, err := strconv.Unquote(quoted)
		require.NoError(t, err, line)
		if kind := failure.Lookup(check, code); assert.NotNil(t, kind, "the code %s was removed", id) {
			assert.Contains(t, kind.Wordings(), wording, "%s: keep the released wording in Was", id)
		}
	}
}
