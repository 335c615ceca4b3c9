package auto

import (
	"cmp"
	"slices"
)

// Score summarizes the results for one file.
type Score struct {
	File                                            string
	Killed, Tested, Survived, Unreached, Equivalent int
}

// Counted returns the number of non-equivalent changes.
func (s *Score) Counted() int { return s.Killed + s.Tested + s.Survived + s.Unreached }

// Permille returns the share of counted changes that scenarios or tests caught, in thousandths, rounded down. It is
// 1000 if there are none.
func (s *Score) Permille() int {
	if s.Counted() == 0 {
		return 1000
	}
	return (s.Killed + s.Tested) * 1000 / s.Counted()
}

func (s *Score) add(r *Result) {
	switch r.Verdict {
	case Killed:
		s.Killed++
	case Tested:
		s.Tested++
	case Survived:
		s.Survived++
	case Unreached:
		s.Unreached++
	case Equivalent:
		s.Equivalent++
	}
}

// Sum returns the score of each file, sorted by name, and the total.
func Sum(results []Result) (files []Score, all Score) {
	for k := range results {
		r := &results[k]
		i, found := slices.BinarySearchFunc(files, r.File, func(s Score, name string) int { return cmp.Compare(s.File, name) })
		if !found {
			files = slices.Insert(files, i, Score{File: r.File})
		}
		files[i].add(r)
		all.add(r)
	}
	return files, all
}
