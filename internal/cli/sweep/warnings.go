package sweep

import (
	"slices"

	"raftsim/scenarios"
)

// Warning is a warning without a code. Example identifies the first run that had it, with its settings.
type Warning struct {
	Text    string
	Runs    uint64
	Example scenarios.Result
}

// Warnings collects the warnings of all combinations.
type Warnings []Warning

// Add counts the warnings of a run.
func (all *Warnings) Add(r *scenarios.Result) {
	for _, text := range slices.Compact(slices.Sorted(slices.Values(r.Warnings))) {
		i := slices.IndexFunc(*all, func(w Warning) bool { return w.Text == text })
		if i < 0 {
			i, *all = len(*all), append(*all, Warning{Text: text, Example: scenarios.Result{File: r.File, Seed: r.Seed}})
		}
		(*all)[i].Runs++
	}
}
