package script

import (
	_ "embed" // the reference is this package's comment
	"fmt"
	"strings"
)

//go:embed doc.go
var docSource string

// Reference returns the language reference: this package's documentation as plain text, and lists from the rows.
func Reference() string {
	var text strings.Builder
	for line := range strings.Lines(docSource) {
		comment, is := strings.CutPrefix(strings.TrimRight(line, "\r\n"), "//")
		if !is {
			break
		}
		text.WriteString(strings.TrimPrefix(comment, " ") + "\n")
	}
	fmt.Fprintf(&text, "\n# Qualifiers\n\nThese actions can be undone:\n%s.\n\nThese actions take `on`:\n%s.\n",
		join(VerbsWith(Undoable)), join(VerbsWith(TakesOn)))
	return text.String()
}
