package record

import (
	"strconv"
	"strings"
)

// Format returns a value on one line, with long texts and lists shortened.
func (v Value) Format() string {
	const maxText, maxFields = 48, 24
	switch v.Kind {
	case Null:
		return "null"
	case Bool:
		return strconv.FormatBool(v.Int == 1)
	case Int:
		return strconv.FormatInt(v.Int, 10)
	case Text:
		if len(v.Text) > maxText {
			return strconv.QuoteToASCII(v.Text[:maxText]) + "..."
		}
		return strconv.QuoteToASCII(v.Text)
	}
	var parts []string
	for _, f := range v.Fields[:min(len(v.Fields), maxFields)] {
		parts = append(parts, strings.TrimPrefix(f.Name+": "+f.Format(), ": "))
	}
	if len(v.Fields) > maxFields {
		parts = append(parts, "...")
	}
	if v.Kind == List {
		return "[" + strings.Join(parts, ", ") + "]"
	}
	return "{" + strings.Join(parts, ", ") + "}"
}
