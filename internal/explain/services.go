package explain

import (
	"regexp"
	"slices"
	"strconv"
)

// nodeOrQuote matches the name of a node with the character after it, or a quoted value, which may look like one.
var nodeOrQuote = regexp.MustCompile(`"(?:[^"\\]|\\.)*"|\bn([1-9]\d?)(?:[ ,;:]|$)`)

// withServices adds the service to the first mention of each node in a sentence, as in "n2 (beta) votes twice".
func withServices(sentence string, services []string) string {
	unnamed := slices.Clone(services)
	return nodeOrQuote.ReplaceAllStringFunc(sentence, func(match string) string {
		digits := nodeOrQuote.FindStringSubmatch(match)[1]
		id, err := strconv.Atoi(digits)
		if err != nil || id > len(unnamed) || unnamed[id-1] == "" {
			return match
		}
		service, end := unnamed[id-1], 1+len(digits)
		unnamed[id-1] = ""
		return match[:end] + " (" + service + ")" + match[end:]
	})
}
