package script

import (
	_ "embed" // the reference is this package's comment
	"strings"
)

//go:embed doc.go
var docSource string

// Reference returns the language reference, which is this package's documentation as plain text.
func Reference() string {
	var text strings.Builder
	for line := range strings.Lines(docSource) {
		comment, is := strings.CutPrefix(strings.TrimRight(line, "\r\n"), "//")
		if !is {
			break
		}
		text.WriteString(strings.TrimPrefix(comment, " ") + "\n")
	}
	return text.String()
}
