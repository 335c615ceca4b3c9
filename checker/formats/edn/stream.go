package edn

import (
	"bytes"
	"errors"
	"fmt"
	"io"
)

// window is the least number of bytes that a [Stream] reads at once.
const window = 64 << 10

// Stream reads the forms of a file, and holds only a part of its text in memory.
type Stream struct {
	reader Reader
	// in is the rest of the file, or nil once all of it has been read.
	in     io.Reader
	buffer bytes.Buffer
}

// NewStream returns a stream of the forms in UTF-8 text.
func NewStream(in io.Reader) *Stream { return &Stream{reader: Reader{line: 1}, in: in} }

// Next is like [Reader.Next], and returns the form's first line too. A syntax error names its line. The next call
// reuses the form's Items, and its strings keep a whole window in memory, so [Value.Clone] what has to last.
func (s *Stream) Next() (form Value, line int, err error) {
	for {
		start := s.reader
		form, err = s.reader.Next()
		// The end of the window may have cut a form short, or made it invalid.
		if complete := err == nil && s.reader.Rest() != ""; complete || s.in == nil {
			break
		}
		s.reader = start
		if err := s.refill(); err != nil {
			return Value{}, 0, err
		}
	}
	if err != nil && !errors.Is(err, io.EOF) {
		err = fmt.Errorf("line %d: %w", s.reader.Line(), err)
	}
	return form, s.reader.formLine, err
}

// refill at least doubles the unread text, so that a long form is parsed only a few times.
func (s *Stream) refill() error {
	rest := s.reader.Rest()
	s.buffer.Reset()
	s.buffer.WriteString(rest)
	_, err := io.CopyN(&s.buffer, s.in, int64(max(window, len(rest))))
	if errors.Is(err, io.EOF) {
		s.in, err = nil, nil
	}
	s.reader.text, s.reader.at = s.buffer.String(), 0
	return err
}
