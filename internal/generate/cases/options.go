package cases

import (
	"regexp"
	"strings"
)

// Options are the parts of a name that surround the path of its test, as in "seed-7:rules/snapshots:skip=crash". The
// tests that a name stands for inherit them.
type Options struct {
	// Prefix fixes the seed that generates the scenario. Suffix has any shape, selection of faults and knobs.
	Prefix, Suffix string
}

var seedPrefix = regexp.MustCompile(`^seed-\d+:`)

// CutOptions splits a name into the path of a test and its options.
func CutOptions(name string) (path string, o Options) {
	o.Prefix = seedPrefix.FindString(name)
	path, _, _ = strings.Cut(name[len(o.Prefix):], ":")
	o.Suffix = name[len(o.Prefix)+len(path):]
	return path, o
}

// OptionsOf returns the options of a name.
func OptionsOf(name string) Options {
	_, o := CutOptions(name)
	return o
}

// Apply returns the name of a test with these options.
func (o Options) Apply(path string) string { return o.Prefix + path + o.Suffix }
