package script

import (
	"slices"
	"strconv"
	"strings"
)

// violates reads a property, which may be followed by a slash and a code.
func (r *reader) violates(_ fields, p pair) (Want, bool) {
	property, code, _ := strings.Cut(p.value.text, "/")
	if code != "" && slices.Contains(Properties(), property) {
		return Violates{Property: property, Code: code}, true
	}
	property, ok := r.word(p.value, "property", Properties())
	return Violates{Property: property}, ok
}

// text returns the expectation's value as YAML. The code of an assertion is arbitrary text.
func (v Violates) text() string {
	switch {
	case v.Code == "":
		return v.Property
	case kebab.MatchString(v.Code):
		return v.Property + "/" + v.Code
	}
	return strconv.Quote(v.Property + "/" + v.Code)
}
