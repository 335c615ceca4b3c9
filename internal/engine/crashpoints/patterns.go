package crashpoints

import (
	"path"
	"regexp"
	"slices"
)

// counter matches a decimal or hexadecimal number, or several that are joined by dashes.
var counter = regexp.MustCompile(`[a-f]*[0-9][0-9a-f]*(-[a-f]*[0-9][0-9a-f]*)*`)

// maxAlike is the number of names with one shape that are told apart. Further ones are taken to be random.
const maxAlike = 4

// patterns maps the paths that differ only in counters or random parts to one pattern.
type patterns map[shape][]string

type shape struct {
	dir    string
	length int
}

func (p patterns) of(file string) string {
	masked := counter.ReplaceAllString(file, "#")
	s := shape{path.Dir(masked), len(masked)}
	switch {
	case slices.Contains(p[s], masked):
	case len(p[s]) < maxAlike:
		p[s] = append(p[s], masked)
	default:
		return path.Join(s.dir, "*")
	}
	return masked
}
