// Package textfile decodes users' text files. They are UTF-8, or UTF-16 with a byte-order mark, which PowerShell's
// redirection writes. Other bytes pass through unchanged, for the file's parser to reject.
package textfile

import (
	"io"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// NewReader returns the text of a file as UTF-8, without a byte-order mark.
func NewReader(file io.Reader) io.Reader {
	return transform.NewReader(file, unicode.BOMOverride(transform.Nop))
}

// Decode is like [NewReader], for the contents of a file.
func Decode(contents []byte) []byte {
	text, _, _ := transform.Bytes(unicode.BOMOverride(transform.Nop), contents) // invalid UTF-16 becomes U+FFFD
	return text
}
