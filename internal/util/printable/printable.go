// Package printable shows text that came from elsewhere on a terminal, where control characters would be commands.
package printable

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

// Text returns text with all that does not print written out as Go does: \x1b, \u202e. Line ends and tabs stay, and so does
// text that is fine, without a copy.
func Text(text string) string {
	at := bad(text)
	if at < 0 {
		return text
	}
	var b strings.Builder
	for ; at >= 0; at = bad(text) {
		b.WriteString(text[:at])
		_, n := utf8.DecodeRuneInString(text[at:])
		quoted := strconv.Quote(text[at : at+n])
		b.WriteString(quoted[1 : len(quoted)-1])
		text = text[at+n:]
	}
	b.WriteString(text)
	return b.String()
}

// Line is Text for what has to stay on one line: line ends are written out, too.
func Line(text string) string { return strings.ReplaceAll(Text(text), "\n", `\n`) }

// JSON returns what a JSON encoder has written, with all in its strings that does not print written out as JSON has it: \u009b, \u202e.
func JSON(text []byte) []byte {
	if bad(string(text)) < 0 {
		return text
	}
	out := make([]byte, 0, len(text)+16)
	for _, c := range string(text) {
		if prints(c) {
			out = utf8.AppendRune(out, c)
			continue
		}
		for _, half := range utf16.AppendRune(nil, c) {
			out = fmt.Appendf(out, "\\u%04x", half)
		}
	}
	return out
}

// WriteJSON writes a value on a line of its own, escaped by [JSON].
func WriteJSON(w io.Writer, v any) error {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	if err := e.Encode(v); err != nil {
		return err
	}
	_, err := w.Write(JSON(b.Bytes()))
	return err
}

// bad is where the first character is that does not print, -1 when all do.
func bad(text string) int {
	for at, c := range text {
		if c == utf8.RuneError {
			if _, n := utf8.DecodeRuneInString(text[at:]); n == 1 {
				return at
			}
		}
		if !prints(c) {
			return at
		}
	}
	return -1
}

// prints says whether a terminal shows a character, or moves on by it, and does nothing else.
func prints(c rune) bool {
	switch {
	case c == '\n' || c == '\t':
		return true
	case c < ' ' || c >= 0x7f && c < 0xa0 || c == '\u2028' || c == '\u2029':
		return false
	}
	return unicode.IsPrint(c) || unicode.IsSpace(c)
}
