package native_test

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native"
	"raftsim/internal/hosts/native/nativetest"
)

func TestVerifyNamesChangedFile(t *testing.T) {
	nativetest.Require(t)
	dir, err := filepath.EvalSymlinks(t.TempDir())
	require.NoError(t, err)
	input := filepath.Join(dir, "input")
	require.NoError(t, os.WriteFile(input, []byte("old"), 0o644))
	c, err := native.NewCommand(dir, []string{"cat", "input"})
	require.NoError(t, err)
	c.Input = func() io.Reader { return strings.NewReader("") }
	began := time.Now().Add(-2 * time.Second) // file systems may have coarse timestamps
	first, err := c.Run(t.Context(), 1, io.Discard, io.Discard)
	require.NoError(t, err)
	require.NoError(t, c.Verify(t.Context(), 1, first, began))

	require.NoError(t, os.WriteFile(input, []byte("changed"), 0o644))
	require.EqualError(t, c.Verify(t.Context(), 1, first, began),
		"seed 1 does not repeat: the runs use real files that changed in the meantime: "+input)
}
