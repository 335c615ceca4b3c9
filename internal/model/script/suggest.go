package script

import (
	"strings"

	"raftsim/internal/util/spelling"
)

// instead says what may have been meant by a word that is not known: the nearest known one, or
// all of them.
func instead(word string, known []string) string {
	if near := Nearest(word, known); near != "" {
		return "did you mean " + quote(near) + "?"
	}
	return "want one of " + strings.Join(known, ", ")
}

// Lines puts words into lines of at most 100 columns, indented by two, each ending in a comma and a line break.
func Lines(words []string) string {
	const width = 100
	var b strings.Builder
	column := 0
	for _, word := range words {
		switch {
		case column == 0:
			b.WriteString("  ")
			column = 2
		case column+1+len(word)+1 > width:
			b.WriteString("\n  ")
			column = 2
		default:
			b.WriteString(" ")
			column++
		}
		b.WriteString(word + ",")
		column += len(word) + 1
	}
	return b.String() + "\n"
}

// Nearest returns the known word closest to word, or "" if none is close enough for word to be a typo of it.
func Nearest(word string, known []string) string { return spelling.Nearest(word, known) }
