package assess

import (
	"slices"
	"strings"

	"raftsim/internal/util/phrase"
)

// codeCounts counts runs by their failure, in the order of first occurrence.
type codeCounts []codeCount

type codeCount struct {
	id   string
	runs uint64
}

func (c *codeCounts) add(id string, runs uint64) {
	i := slices.IndexFunc(*c, func(one codeCount) bool { return one.id == id })
	if i < 0 {
		i, *c = len(*c), append(*c, codeCount{id: id})
	}
	(*c)[i].runs += runs
}

// describe lists the failures, each with its count as format writes it.
func (c codeCounts) describe(format func(runs uint64) string) string {
	var parts []string
	for _, one := range c {
		parts = append(parts, format(one.runs)+": "+one.id)
	}
	return strings.Join(parts, "; ")
}

func count(n uint64, noun string) string { return phrase.Count(n, noun) }

func countRuns(n uint64) string { return count(n, "run") }
