package full

import (
	"io"

	"github.com/klauspost/compress/zstd"

	"raftsim/internal/util/compressed"
)

func init() {
	compressed.RegisterZstd(func(r io.Reader) (io.Reader, error) {
		return zstd.NewReader(r, zstd.WithDecoderConcurrency(1)) // it starts no goroutine, so it needs no Close
	})
}
