package image

import (
	"bytes"
	"compress/gzip"
	"context"
	"io"
	"testing"

	"github.com/stretchr/testify/require"
)

// All the compressed bytes fit in one buffer, so they are not read again after the cancellation.
func TestCancellationInterruptsDecompression(t *testing.T) {
	var compressed bytes.Buffer
	w := gzip.NewWriter(&compressed)
	_, err := w.Write(make([]byte, 1<<20))
	require.NoError(t, err)
	require.NoError(t, w.Close())

	ctx, cancel := context.WithCancel(t.Context())
	plain, err := decompress(ctx, &compressed)
	cancel()
	require.NoError(t, err)
	n, err := io.Copy(io.Discard, plain)
	require.ErrorIs(t, err, context.Canceled)
	require.Zero(t, n)
}
