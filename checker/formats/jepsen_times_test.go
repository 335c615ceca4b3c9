package formats_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/checker/formats"
)

func TestTimesThatContradictTheLinesGetANote(t *testing.T) {
	notes := func(times ...any) string {
		h, err := formats.Read(strings.NewReader(fmt.Sprintf(`{:process 0, :type :invoke, :f :write, :value 1, :time %v}
{:process 1, :type :invoke, :f :read, :time %v}
{:process 0, :type :ok, :f :write, :value 1, :time %v}
{:process 2, :type :invoke, :f :read, :time %v}`, times...)))
		require.NoError(t, err)
		return strings.Join(h.Notes, "\n")
	}
	require.Empty(t, notes(2, 1, 3, 3))
	require.Contains(t, notes(1, 4, 3, 5), "line 3 is earlier than line 2")
	require.Contains(t, notes(1, 2, 3, 2.5), "line 4 is earlier than line 3")
}
