package serverclient

import (
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/wire/record"
)

// minEmbedded is the length from which a private value is also sought within a longer text. A shorter value, such as a
// node's number, occurs by chance.
const minEmbedded = 4

// credentialName matches the words of a field's name, joined by spaces.
var credentialName = regexp.MustCompile(`token|secret|passw(or)?d|passphrase|credential|authori[sz]ation|` +
	`(api|access|private) ?key|\b(auth|pass|pwd|jwt|bearer|cookie|signature)\b`)

// reveals reports whether a text contains a private value.
func reveals(text string, private []string) bool {
	return slices.ContainsFunc(private, func(value string) bool {
		return text == value || len(value) >= minEmbedded && strings.Contains(text, value)
	})
}

// pathReveals reports whether a URL's path contains a private value, escaped or not.
func pathReveals(path string, private []string) bool {
	texts := append(strings.Split(path, "/"), path)
	if plain, err := url.PathUnescape(path); err == nil {
		texts = append(texts, plain)
	}
	return slices.ContainsFunc(texts, func(text string) bool { return reveals(text, private) })
}

// settingReveals reports whether a path in a setting contains a private value, or is part of one, as in --route=/put.
func settingReveals(path string, private []string) bool {
	return pathReveals(path, private) ||
		slices.ContainsFunc(private, func(value string) bool { return strings.Contains(value, path) })
}

// bodyReveals reports whether a value has a private value or a field named like a credential, at any depth.
func bodyReveals(v record.Value, private []string) bool {
	switch v.Kind {
	case record.Text:
		return reveals(v.Text, private)
	case record.Int:
		return reveals(strconv.FormatInt(v.Int, 10), private)
	}
	return slices.ContainsFunc(v.Fields, func(f record.Field) bool {
		return credentialName.MatchString(strings.Join(wordsOf(f.Name), " ")) || reveals(f.Name, private) ||
			bodyReveals(f.Value, private)
	})
}
