package server

import (
	"bytes"
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/net/http2"
)

// FuzzFrameScanner checks that the frames do not depend on the sizes of the writes.
func FuzzFrameScanner(f *testing.F) {
	scan := func(data []byte, size int) (frames []string) {
		var s frameScanner
		for part := range slices.Chunk(data, size) {
			s.scan(part, func(kind http2.FrameType, flags http2.Flags, stream uint32) {
				frames = append(frames, fmt.Sprint(kind, flags, stream))
			})
		}
		return frames
	}
	var sample bytes.Buffer
	framer := http2.NewFramer(&sample, nil)
	require.NoError(f, framer.WriteData(3, true, make([]byte, 300)))
	require.NoError(f, framer.WriteRSTStream(5, http2.ErrCodeCancel))
	require.Equal(f, []string{"DATA 1 3", "RST_STREAM 0 5"}, scan(sample.Bytes(), sample.Len()))
	f.Add(sample.Bytes(), uint8(0))
	f.Add(sample.Bytes(), uint8(10))
	f.Fuzz(func(t *testing.T, data []byte, size uint8) {
		require.Equal(t, scan(data, len(data)+1), scan(data, int(size)+1))
	})
}
