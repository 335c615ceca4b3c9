package commands

import (
	"slices"
	"strings"

	"raftsim/scenarios"
)

// unjudged is what the Raft under test did not show enough for, by the reason, over all runs of a sweep.
type unjudged struct {
	reasons    []string
	properties map[string][]string
}

// add takes in a run.
func (u *unjudged) add(r *scenarios.Result) {
	for _, line := range r.NotJudged {
		property, why, _ := strings.Cut(line, ": ")
		if u.properties == nil {
			u.properties = map[string][]string{}
		}
		if !slices.Contains(u.properties[why], property) {
			if u.properties[why] == nil {
				u.reasons = append(u.reasons, why)
			}
			u.properties[why] = append(u.properties[why], property)
		}
	}
}

// print names the properties, those with the same reason in one line.
func (u *unjudged) print(s Streams) {
	for _, why := range u.reasons {
		s.Sayf("not judged of %v: %s (%s)\n", s.Subject, strings.Join(u.properties[why], ", "), why)
	}
}
