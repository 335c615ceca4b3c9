package report

import (
	"fmt"
	"regexp"
	"slices"

	"raftsim/internal/explain/narrative"
)

// A cycle of up to maxCycle steps is merged if it occurs minRounds times in a row.
const maxCycle, minRounds = 4, 3

// position matches the numbers that may differ between repeated steps. Nodes, terms and values may not.
var position = regexp.MustCompile(`\b(entry|entries|index) \d+( to \d+)?`)

// MergeRepeats keeps only the last round of steps that repeat, and notes the first. The step of the event keep stays.
func MergeRepeats(steps []narrative.Step, keep uint64) (merged []narrative.Step) {
	shapes := make([]string, len(steps))
	for i, s := range steps {
		shapes[i] = position.ReplaceAllString(s.Text, "#")
		if s.Event == keep {
			shapes[i] = fmt.Sprint(i)
		}
	}
	for i := 0; i < len(steps); {
		length, rounds := cycleAt(shapes[i:])
		for k := range length {
			first, last := steps[i+k], steps[i+(rounds-1)*length+k]
			if rounds > 1 {
				note := fmt.Sprintf("%d times in a row", rounds)
				if from := position.FindString(first.Text); from != position.FindString(last.Text) {
					note += ", starting with " + from
				}
				last.Text, last.Notes = last.Text+"; "+note, append(slices.Clip(last.Notes), note)
			}
			merged = append(merged, last)
		}
		i += length * rounds
	}
	return merged
}

// cycleAt returns the shortest cycle with which shapes begin, or else one round of one step.
func cycleAt(shapes []string) (length, rounds int) {
	for length = 1; length <= maxCycle; length++ {
		end := length
		for end < len(shapes) && shapes[end] == shapes[end-length] {
			end++
		}
		if end/length >= minRounds {
			return length, end / length
		}
	}
	return 1, 1
}
