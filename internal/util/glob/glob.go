// Package glob matches the absolute paths of a guest's files against patterns.
//
// A pattern is a list of path elements in the syntax of [path.Match], in which ** stands for any number of elements.
// It matches the end of a path, unless it starts with a slash. So *.wal, wal/* and /node/**/wal/0* all match
// /node/member/wal/0.wal.
package glob

import (
	"errors"
	"path"
	"slices"
	"strings"
)

const anyElements = "**"

// Check returns an error if a pattern is malformed or cannot match any path.
func Check(pattern string) error {
	for element := range strings.SplitSeq(strings.TrimPrefix(pattern, "/"), "/") {
		if _, err := path.Match(element, ""); err != nil {
			return errors.New(`a bracket is not closed, a range is empty, or a backslash escapes nothing`)
		}
		switch {
		case element == "":
			return errors.New("a part of the path is empty; for all files in a directory, end with /**")
		case element == "." || element == "..":
			return errors.New("a pattern matches the end of a path, so leave out any . or .. part")
		}
	}
	return nil
}

// Match reports whether an absolute path matches a pattern. A malformed pattern matches nothing.
func Match(pattern, name string) bool {
	pattern, anchored := strings.CutPrefix(pattern, "/")
	elements := strings.Split(strings.TrimPrefix(name, "/"), "/")
	// reached[i] reports whether the pattern so far can match the first i elements.
	reached := slices.Repeat([]bool{!anchored}, len(elements)+1)
	reached[0] = true
	for want := range strings.SplitSeq(pattern, "/") {
		if want == anyElements {
			for i := range elements {
				reached[i+1] = reached[i+1] || reached[i]
			}
			continue
		}
		for i, element := range slices.Backward(elements) {
			ok, err := path.Match(want, element)
			reached[i+1] = reached[i] && ok && err == nil
		}
		reached[0] = false
	}
	return reached[len(elements)]
}

// Quote returns the pattern that matches text literally.
func Quote(text string) string {
	return strings.NewReplacer(`\`, `\\`, `*`, `\*`, `?`, `\?`, `[`, `\[`).Replace(text)
}
