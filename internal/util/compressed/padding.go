package compressed

import (
	"bufio"
	"compress/bzip2"
	"compress/gzip"
	"errors"
	"io"
)

// Tapes, dd and tar pad a file with zeros, which gzip and bzip2 ignore. Any other trailing data is an error here,
// because it may be a damaged member with the rest of the content.

// skipPadding returns io.EOF if only zeros remain.
func skipPadding(in io.ByteReader) error {
	for {
		b, err := in.ReadByte()
		if err != nil {
			return err
		}
		if b != 0 {
			return errors.New("other data follows its end")
		}
	}
}

type gzipReader struct {
	in     *bufio.Reader
	member *gzip.Reader
	err    error
}

// NewGzipReader is like [gzip.NewReader], but accepts zeros after the last member.
func NewGzipReader(r io.Reader) (io.Reader, error) {
	in := bufio.NewReader(r)
	member, err := gzip.NewReader(in)
	if err != nil {
		return nil, err
	}
	return &gzipReader{in: in, member: member}, nil
}

func (r *gzipReader) Read(p []byte) (n int, err error) {
	for n == 0 && len(p) > 0 && r.err == nil {
		r.member.Multistream(false)
		n, r.err = r.member.Read(p)
		if r.err == io.EOF {
			r.err = r.nextMember()
		}
	}
	return n, r.err
}

func (r *gzipReader) nextMember() error {
	next, err := r.in.Peek(1)
	switch {
	case err != nil:
		return err
	case next[0] == 0:
		return skipPadding(r.in)
	}
	return r.member.Reset(r.in)
}

// errAfterBzip2 is the decoder's error if a stream with a valid checksum is followed by two bytes other than "BZ".
const errAfterBzip2 = bzip2.StructuralError("bad magic value in continuation file")

type bzip2Reader struct {
	in      *recentBytes
	decoded io.Reader
	err     error
}

// NewBzip2Reader is like [bzip2.NewReader], but accepts two or more zeros after the last stream.
func NewBzip2Reader(r io.Reader) (io.Reader, error) {
	in := &recentBytes{Reader: bufio.NewReader(r)}
	return &bzip2Reader{in: in, decoded: bzip2.NewReader(in)}, nil
}

func (r *bzip2Reader) Read(p []byte) (n int, err error) {
	if r.err == nil {
		n, r.err = r.decoded.Read(p)
		if errors.Is(r.err, errAfterBzip2) && r.in.last == 0 {
			r.err = skipPadding(r.in)
		}
	}
	return n, r.err
}

// recentBytes remembers the last two results of ReadByte.
type recentBytes struct {
	*bufio.Reader
	last uint16
}

func (r *recentBytes) ReadByte() (byte, error) {
	b, err := r.Reader.ReadByte()
	r.last = r.last<<8 | uint16(b)
	return b, err
}
