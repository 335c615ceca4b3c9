// Package compressed recognizes compressed files and archives by their content, and reads those that hold one stream.
package compressed

import (
	"bufio"
	"bytes"
	"compress/bzip2"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Decoder decompresses a stream. It must not need to be closed.
type Decoder func(io.Reader) (io.Reader, error)

type format struct {
	name string
	// suffix is the extension that the compressor adds to a file's name. An archive of several files has none.
	suffix string
	// magic is found at offset.
	magic  string
	offset int
	// decode is nil if the format is only recognized.
	decode Decoder
}

var (
	zstd    = &format{name: "zstd", suffix: ".zst", magic: "\x28\xb5\x2f\xfd"}
	formats = []*format{
		{name: "gzip", suffix: ".gz", magic: "\x1f\x8b", decode: NewGzipReader},
		{name: "bzip2", suffix: ".bz2", magic: "1AY&SY", offset: 4, decode: NewBzip2Reader},
		zstd,
		{name: "xz", suffix: ".xz", magic: "\xfd7zXZ\x00"},
		{name: "lz4", suffix: ".lz4", magic: "\x04\x22\x4d\x18"},
		{name: "lzip", suffix: ".lz", magic: "LZIP\x01"},
		{name: "compress", suffix: ".Z", magic: "\x1f\x9d"},
		{name: "zip", magic: "PK\x03\x04"},
		{name: "7z", magic: "7z\xbc\xaf\x27\x1c"},
		{name: "rar", magic: "Rar!\x1a\x07"},
		{name: "tar", magic: "ustar\x00", offset: 257},
		{name: "tar", magic: "ustar  \x00", offset: 257},
	}
)

// NewGzipReader is the [Decoder] of gzip.
func NewGzipReader(r io.Reader) (io.Reader, error) { return gzip.NewReader(r) }

// NewBzip2Reader is the [Decoder] of bzip2.
func NewBzip2Reader(r io.Reader) (io.Reader, error) { return bzip2.NewReader(r), nil }

// RegisterZstd enables zstd, and must be called during initialization. This package does not import a decoder, because
// the module of every adapter would then depend on it.
func RegisterZstd(decode Decoder) { zstd.decode = decode }

// headSize covers every magic number.
const headSize = 512

func detect(head []byte) *format {
	if IsZstd(head) {
		return zstd
	}
	for _, f := range formats {
		if len(head) > f.offset && bytes.HasPrefix(head[f.offset:], []byte(f.magic)) {
			return f
		}
	}
	return nil
}

// IsZstd reports whether data starts with a zstd frame. That may be a skippable one (RFC 8878, section 3.1.2), as in
// the output of pzstd.
func IsZstd(head []byte) bool {
	skippable := len(head) >= 4 && head[0]&0xf0 == 0x50 && string(head[1:4]) == "\x2a\x4d\x18"
	return skippable || bytes.HasPrefix(head, []byte(zstd.magic))
}

// LimitError is a decoder's error for data that may be intact, but exceeds a limit.
type LimitError string

func (e LimitError) Error() string { return string(e) }

// Is reports whether the first bytes of a file are those of a compressed file or an archive.
func Is(head []byte) bool { return detect(head) != nil }

// NewReader returns the decompressed content of in, or the content itself if it is not compressed. An archive or an
// unsupported compression is an error. If the stream is truncated or corrupt, reading ends with an error.
func NewReader(in io.Reader) (io.Reader, error) {
	const maxLayers = 4
	for range maxLayers {
		buffered := bufio.NewReader(in)
		head, err := buffered.Peek(headSize)
		if err != nil && err != io.EOF {
			return nil, err
		}
		f := detect(head)
		switch {
		case f == nil:
			return buffered, nil
		case f.suffix == "":
			return nil, fmt.Errorf("this is a %s archive; unpack it first", f.name)
		case f.decode == nil:
			return nil, fmt.Errorf("this program does not read %s compression; decompress the file first", f.name)
		}
		decoded, err := f.decode(buffered)
		if err != nil {
			return nil, f.damaged(err)
		}
		in = &stream{decoded, f}
	}
	return nil, errors.New("the file is compressed several times; decompress it first")
}

// damaged does not wrap err, so that no parser takes io.ErrUnexpectedEOF for the end of its own input.
func (f *format) damaged(err error) error {
	if limit, ok := errors.AsType[LimitError](err); ok {
		return limit
	}
	return fmt.Errorf("the %s data is truncated or corrupt (%s); copy or compress the file again", f.name, err.Error())
}

// stream names the compression in the errors of a decoder.
type stream struct {
	decoded io.Reader
	format  *format
}

func (s *stream) Read(p []byte) (int, error) {
	n, err := s.decoded.Read(p)
	if err != nil && err != io.EOF {
		err = s.format.damaged(err)
	}
	return n, err
}

// TrimSuffix returns a file's name without the extension that a compressor has added.
func TrimSuffix(name string) string {
	ext := filepath.Ext(name)
	if slices.ContainsFunc(formats, func(f *format) bool { return strings.EqualFold(ext, f.suffix) }) {
		return strings.TrimSuffix(name, ext)
	}
	return name
}

// Find returns path if it is a regular file, or else the path of its compressed form, or "".
func Find(path string) string {
	candidates := []string{path}
	for _, f := range formats {
		if f.suffix != "" {
			candidates = append(candidates, path+f.suffix)
		}
	}
	for _, candidate := range candidates {
		if info, err := os.Stat(candidate); err == nil && info.Mode().IsRegular() {
			return candidate
		}
	}
	return ""
}
