package formats

import (
	"bufio"
	"bytes"
	"io"
	"regexp"
)

// A history that was copied from a terminal or a CI log has the escape sequences of ECMA-48 in it. Outside a string
// they cannot be data. Inside one they can, because Clojure prints control characters as they are, so only the colour
// codes that grep adds are removed there, and the verdict says so.
var (
	escapeSequence = regexp.MustCompile(`^(?:` +
		`(?:\x1b\[|\x{9b})[0-?]*[ -/]*[@-~]` + // control sequences: colours, cursor movements, modes
		`|\x1b[\]PX^_][^\a\x1b\x{9c}\r\n]*(?:\a|\x1b\\|\x{9c})` + // control strings: titles, hyperlinks
		`|\x1b[ -/]+[0-~]|\x1b[0-OQ-WYZ\\\x60-~]` + // character sets and single functions
		`|[\a\x0e\x0f])`) // the bell, and the shifts with which some terminals end a colour
	colourCode = regexp.MustCompile(`^\x1b\[[0-9;:]*[mK]`)
)

// maxEscape bounds the length of a sequence, such as a hyperlink.
const maxEscape = 4096

// startsEscape marks the first bytes of the sequences. U+009B starts with 0xc2 in UTF-8.
var startsEscape = [256]bool{0x1b: true, 0xc2: true, '\a': true, 0x0e: true, 0x0f: true}

// escapeFilter removes escape sequences from UTF-8 text.
type escapeFilter struct {
	in  *bufio.Reader
	err error
	// removed counts the sequences, and lineInString is the first line that had one inside a string, or 0.
	removed, lineInString int

	// newlines counts the lines before the current one.
	newlines                 int
	inString, afterBackslash bool
}

func (f *escapeFilter) Read(p []byte) (int, error) {
	for len(p) > 0 {
		ahead := f.peek()
		if len(ahead) == 0 {
			return 0, f.err
		}
		n := f.sequenceAt(ahead)
		if n > 0 {
			if _, err := f.in.Discard(n); err != nil {
				return 0, err
			}
			continue
		}
		n = 1
		for n < min(len(p), len(ahead)) && !startsEscape[ahead[n]] {
			n++
		}
		f.track(ahead[:n])
		return io.ReadFull(f.in, p[:n])
	}
	return 0, nil
}

// peek returns the buffered input, which is at least maxEscape bytes unless the input ends.
func (f *escapeFilter) peek() []byte {
	if f.err == nil {
		_, f.err = f.in.Peek(maxEscape)
	}
	ahead, _ := f.in.Peek(f.in.Buffered()) // this reads nothing, so it cannot fail
	return ahead
}

// sequenceAt counts the sequence at the start of text, and returns its length, or 0 if there is none.
func (f *escapeFilter) sequenceAt(text []byte) int {
	if !startsEscape[text[0]] {
		return 0
	}
	pattern := escapeSequence
	if f.inString {
		pattern = colourCode
	}
	n := len(pattern.Find(text[:min(len(text), maxEscape)]))
	if n > 0 {
		f.removed++
	}
	if n > 0 && f.inString && f.lineInString == 0 {
		f.lineInString = f.newlines + 1
	}
	return n
}

// track follows the strings in text that is passed on. A line end closes a string, so a stray quote affects one line.
func (f *escapeFilter) track(text []byte) {
	if last := bytes.LastIndexByte(text, '\n'); last >= 0 {
		f.newlines += bytes.Count(text, []byte("\n"))
		text, f.inString, f.afterBackslash = text[last+1:], false, false
	}
	for _, c := range text {
		if c == '\r' || c == '"' && !f.afterBackslash {
			f.inString = c == '"' && !f.inString
		}
		f.afterBackslash = c == '\\' && !f.afterBackslash
	}
}

func (f *escapeFilter) report(h *History) {
	h.note(f.removed, "terminal escape sequence", "removed")
	if f.lineInString > 0 {
		h.assume(always, "the colour codes inside strings (line %d) are not data", f.lineInString)
	}
}
