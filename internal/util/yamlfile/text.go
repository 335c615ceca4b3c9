package yamlfile

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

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
