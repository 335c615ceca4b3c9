package yamlfile

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

const byteOrderMark = "\ufeff"

// UTF8 converts text with a UTF-16 byte-order mark to UTF-8, and returns other text unchanged.
func UTF8(src []byte) []byte {
	var order binary.ByteOrder = binary.LittleEndian
	switch {
	case len(src)%2 != 0:
		return src
	case bytes.HasPrefix(src, []byte("\xfe\xff")):
		order = binary.BigEndian
	case !bytes.HasPrefix(src, []byte("\xff\xfe")):
		return src
	}
	units := make([]uint16, 0, len(src)/2)
	for at := 2; at < len(src); at += 2 {
		units = append(units, order.Uint16(src[at:]))
	}
	return []byte(string(utf16.Decode(units)))
}

// Plain returns a text file's contents in UTF-8, without a byte-order mark.
func Plain(src []byte) []byte { return bytes.TrimPrefix(UTF8(src), []byte(byteOrderMark)) }

// checkCharacters finds the first character that YAML or the format refuses. The library gives no line for these.
func (f Format) checkCharacters(lines []string) *Error {
	for i, line := range lines {
		column := 0
		for at, c := range line {
			column++
			refused := c != '\t' && (c < ' ' || c == '\ufffe' || c == '\uffff' || f.Refuses != nil && f.Refuses(c))
			var what string
			switch {
			case c == utf8.RuneError && !strings.HasPrefix(line[at:], string(utf8.RuneError)):
				what = fmt.Sprintf("byte 0x%02x is not UTF-8; a %s is a text file", line[at], f.Name)
			case !refused:
				continue
			case unicode.IsControl(c):
				what = fmt.Sprintf("control character 0x%02x; a %s is a text file", c, f.Name)
			default:
				what = fmt.Sprintf("invisible character U+%04X; remove it", c)
			}
			return &Error{Line: i + 1, Column: column, What: what}
		}
	}
	return nil
}
