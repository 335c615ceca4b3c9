package retest

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/generate/cases"
	"raftsim/scenarios"
)

// This file abbreviates a failure's situations for a command line. Those of a rule are numbered from 1.

const noSituation, snapshotSituation, readsSituation = "none", "snapshot", "final-reads"

func numbered(path string) []string {
	if c := cases.At(path); c != nil && c.Rule != nil {
		return c.Rule.Situations
	}
	return nil
}

// FormatSituations abbreviates the situations of a failed run. It returns "" if a retest needs all that the scenario
// has, which is the default.
func FormatSituations(r *scenarios.Result) string {
	all, own := numbered(r.File), triage.Situations(r)
	if slices.Equal(all, own) {
		return ""
	}
	var words []string
	for _, what := range own {
		switch i := slices.Index(all, what); {
		case what == triage.SnapshotSent:
			words = append(words, snapshotSituation)
		case what == triage.FinalReads:
			words = append(words, readsSituation)
		case i < 0:
			return ""
		default:
			words = append(words, strconv.Itoa(i+1))
		}
	}
	return cmp.Or(strings.Join(words, ","), noSituation)
}

// ParseSituations reverses [FormatSituations] for the scenario at a path.
func ParseSituations(path, text string) ([]string, error) {
	all, situations := numbered(path), []string{}
	if text == noSituation {
		return situations, nil
	}
	for word := range strings.SplitSeq(text, ",") {
		switch n, err := strconv.Atoi(word); {
		case word == snapshotSituation:
			situations = append(situations, triage.SnapshotSent)
		case word == readsSituation:
			situations = append(situations, triage.FinalReads)
		case err != nil || n < 1 || n > len(all):
			return nil, fmt.Errorf("%s has no situation %q; copy the command that raftsim run printed", path, word)
		default:
			situations = append(situations, all[n-1])
		}
	}
	return situations, nil
}
