package formats

import (
	"bufio"
	"bytes"
	"errors"
	"regexp"
	"strconv"
	"strings"
)

const byteOrderMark = "\xef\xbb\xbf"

// lineNumber matches the number that cat -n, nl, grep -n, less or an editor puts before a line, with its separator.
// grep may put the file's name first.
var lineNumber = regexp.MustCompile(
	`^[ \t]*(?:[\w./\\-]*[A-Za-z][\w./\\-]*:)?([0-9]{1,15})(?: *[|│→]|[-:.)]|[ \t]|\r?$|\r?\n)`)

// cutNumber splits a line into its number and its text. It reports false if the line has no number, or if that number
// is the process of an event.
func cutNumber(line []byte) (number uint64, text []byte, ok bool) {
	m := lineNumber.FindSubmatchIndex(line[:min(len(line), maxPrefix)])
	if m == nil {
		return 0, line, false
	}
	text = line[m[1]:]
	if line[m[1]-1] == '\n' {
		text = line[m[1]-1:]
	}
	if next, _ := word(text[:min(len(text), maxPrefix)]); isEventType(strings.Trim(next, `:"`)) {
		return 0, line, false
	}
	number, err := strconv.ParseUint(string(line[m[2]:m[3]]), 10, 64)
	return number, text, err == nil
}

// maxPrefix bounds the part of a line that is searched for its number.
const maxPrefix = 512

// isSeparator reports whether a line is blank, or the dashes that grep prints between groups of lines.
func isSeparator(line []byte) bool {
	line = bytes.TrimSpace(line)
	return len(line) == 0 || string(line) == "--"
}

// numbered reports whether the lines at the start of a file have increasing numbers. The last may be cut off.
func numbered(begin []byte) bool {
	if end := bytes.LastIndexByte(begin, '\n'); len(begin) == sniffed && end >= 0 {
		begin = begin[:end]
	}
	seen, last := false, uint64(0)
	for line := range bytes.Lines(begin) {
		if isSeparator(line) {
			continue
		}
		number, _, ok := cutNumber(line)
		if !ok || seen && number <= last {
			return false
		}
		seen, last = true, number
	}
	return seen
}

// lineStarts removes what precedes the text of each line: its number, and the byte-order mark of a file that was
// appended to another.
type lineStarts struct {
	in       *bufio.Reader
	numbered bool
	// rest is the unread part of the current line, and midLine is set if that line continues after it.
	rest    []byte
	midLine bool
	err     error
}

func (l *lineStarts) Read(p []byte) (n int, err error) {
	for n < len(p) && (len(l.rest) > 0 || l.err == nil) {
		if len(l.rest) == 0 {
			l.next()
		}
		copied := copy(p[n:], l.rest)
		l.rest, n = l.rest[copied:], n+copied
	}
	if n == 0 && len(p) > 0 {
		return 0, l.err
	}
	return n, nil
}

func (l *lineStarts) next() {
	atStart := !l.midLine
	l.rest, l.err = l.in.ReadSlice('\n')
	l.midLine = errors.Is(l.err, bufio.ErrBufferFull)
	if l.midLine {
		l.err = nil
	}
	if !atStart {
		return
	}
	if l.numbered && isSeparator(l.rest) {
		l.rest = bytes.TrimLeft(l.rest, "- \t")
	} else if l.numbered {
		_, l.rest, _ = cutNumber(l.rest)
	}
	l.rest = bytes.TrimPrefix(l.rest, []byte(byteOrderMark))
}

// loneReturn matches a carriage return that ends a line by itself.
var loneReturn = regexp.MustCompile("\r[^\r\n]")

// returns converts the line ends CR and CRLF to LF.
type returns struct {
	in *bufio.Reader
	// afterReturn is set if the last byte read was a carriage return.
	afterReturn bool
}

func (r *returns) Read(p []byte) (int, error) {
	n, err := r.in.Read(p)
	converted := p[:0]
	for _, c := range p[:n] {
		if c == '\r' {
			converted = append(converted, '\n')
		} else if c != '\n' || !r.afterReturn {
			converted = append(converted, c)
		}
		r.afterReturn = c == '\r'
	}
	return len(converted), err
}
