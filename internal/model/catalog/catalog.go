// Package catalog resolves the abbreviated names of built-in scenarios.
package catalog

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"raftsim/internal/model/script"
)

// Complete returns the element of names that equals short, or else the only one whose last path element does.
func Complete(short string, names []string) (string, error) {
	if slices.Contains(names, short) {
		return short, nil
	}
	var found []string
	for _, n := range names {
		if path.Base(n) == short {
			found = append(found, n)
		}
	}
	switch len(found) {
	case 1:
		return found[0], nil
	case 0:
		return "", fmt.Errorf("no such file or built-in scenario%s", suggest(short, names))
	}
	return "", fmt.Errorf("several built-in scenarios have this name: %s", strings.Join(found, ", "))
}

// suggest returns the nearest name, or else a list of the names.
func suggest(short string, names []string) string {
	var top, known []string
	for _, n := range names {
		if dir := path.Dir(n); dir == "." {
			top = append(top, n)
		} else if !slices.Contains(known, dir) {
			known = append(known, dir) // a directory wins a tie with its files
		}
	}
	for _, n := range names {
		known = append(known, n, path.Base(n))
	}
	if near := script.Nearest(short, known); near != "" {
		return ": did you mean " + near + "?"
	}
	return "; the built-in scenarios are\n" + script.Lines(top) + "and those in mit-6.5840/, regressions/ and reports/"
}
