package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/util/lists"
)

// score is the result of one stage with one bug.
type score struct {
	// Failure is empty if the stage has missed the bug.
	Stage, Failure string
	// Cost counts a server's system calls, or a core's events.
	Runs, Cost uint64
}

func (s score) missed() bool { return s.Failure == "" }

func catches(scores []score) string {
	var parts []string
	for _, s := range slices.DeleteFunc(slices.Clone(scores), score.missed) {
		parts = append(parts, fmt.Sprintf("%s, run %d (%s)", s.Stage, s.Runs, s.Failure))
	}
	return cmp.Or(strings.Join(parts, "; "), "missed")
}

// table has the scores of each bug.
type table [][]score

// String sums up each stage. Its cost is the median among the bugs that it has missed, and so that of a whole stage.
func (t table) String() string {
	var titles []string
	caught, alone, costs := map[string]int{}, map[string]int{}, map[string][]uint64{}
	for _, scores := range t {
		hits := slices.DeleteFunc(slices.Clone(scores), score.missed)
		if len(hits) == 1 {
			alone[hits[0].Stage]++
		}
		for _, s := range scores {
			titles = lists.AppendNew(titles, s.Stage)
			if s.missed() {
				costs[s.Stage] = append(costs[s.Stage], s.Cost)
			} else {
				caught[s.Stage]++
			}
		}
	}
	lines := []string{"| stage | caught | by no other stage | cost |", "|---|--:|--:|--:|"}
	for _, title := range titles {
		cost := "-"
		if all := slices.Sorted(slices.Values(costs[title])); len(all) > 0 {
			cost = fmt.Sprint(all[len(all)/2])
		}
		lines = append(lines, fmt.Sprintf("| %s | %d | %d | %s |", title, caught[title], alone[title], cost))
	}
	return strings.Join(lines, "\n") + "\n"
}
