// Package unzstd decodes zstd. It is apart from package compressed, so that adapters do not depend on the decoder.
package unzstd

import (
	"bufio"
	"errors"
	"io"

	"github.com/klauspost/compress/zstd"

	"raftsim/internal/util/compressed"
)

// The decoder allocates the whole window that a frame declares.
const (
	maxWindow = 512 << 20
	errWindow = compressed.LimitError("the zstd data needs a window above the limit of 512 MiB; " +
		"decompress it first with zstd -d --long=31, or compress it with at most --long=29")
)

type reader struct {
	decoder *zstd.Decoder
	// fits reports whether the first frame is within the limit. The decoder has the same error for a corrupt block.
	fits bool
}

// NewReader returns the decompressed content. It starts no goroutine, so it need not be closed.
func NewReader(r io.Reader) (io.Reader, error) {
	in := bufio.NewReader(r)
	head, err := in.Peek(zstd.HeaderMaxSize)
	if err != nil && err != io.EOF {
		return nil, err
	}
	var first zstd.Header
	fits := first.Decode(head) == nil && !first.Skippable && first.WindowSize <= maxWindow
	decoder, err := zstd.NewReader(in, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(maxWindow))
	if err != nil {
		return nil, err
	}
	return reader{decoder, fits}, nil
}

func (r reader) Read(p []byte) (int, error) {
	n, err := r.decoder.Read(p)
	switch {
	case errors.Is(err, zstd.ErrWindowSizeExceeded) && !r.fits, errors.Is(err, zstd.ErrDecoderSizeExceeded):
		err = errWindow
	case errors.Is(err, zstd.ErrUnknownDictionary):
		err = compressed.LimitError("the zstd data needs a dictionary; decompress it first with zstd -d -D FILE")
	}
	return n, err
}
