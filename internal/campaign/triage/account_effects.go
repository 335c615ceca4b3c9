package triage

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"raftsim/internal/engine/timeline"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/model/noeffect"
	"raftsim/internal/model/obligation"
	"raftsim/internal/util/lists"
	"raftsim/internal/util/phrase"
	"raftsim/scenarios"
)

// This file describes the parts of a scenario that had no effect in the runs that passed.

const (
	// mostTopics bounds the lines about one file.
	mostTopics = 5
	// An event is listed if it occurred in at most one of so many runs.
	rarely = 20
	// A membership change is listed if it was left undone in one of so many runs, because a pass may rest on that.
	often = 5
	// A generated action is listed if it had no effect in so many runs, and had one in none.
	generatedTries = 10
)

// topic is an event that some runs have not shown. The later rounds of an entry share one if they fared alike.
type topic struct {
	key            obligation.Key
	reason, remedy string
	missed         uint64
}

// Effects lists the events that no run, or hardly any, has shown. skip, if not nil, selects gaps that the caller
// describes itself.
func (a *Account) Effects(skip func(*obligation.Count) bool) (lines []string) {
	var topics []topic
	rounds, seeds := map[topic][]string{}, map[topic]uint64{}
	for i := range a.Counts {
		c := &a.Counts[i]
		if !a.lists(c) || skip != nil && skip(c) {
			continue
		}
		t := topic{c.Key, c.Reason, c.Remedy, c.Missed}
		t.key.Round = min(c.Round, 1)
		topics, seeds[t] = lists.AppendNew(topics, t), cmp.Or(seeds[t], c.Seed)
		if c.Round > 0 {
			rounds[t] = append(rounds[t], strconv.Itoa(c.Round+1))
		}
	}
	for _, t := range topics[:min(len(topics), mostTopics)] {
		step := cmp.Or(t.remedy, ReplayStep(seeds[t]))
		lines = append(lines, a.label(t.missed)+": "+t.key.Title(listRounds(rounds[t]))+": "+withStep(t.reason, step))
	}
	for i := range a.Counts { // the scenario's own choices, such as its size, may have ruled a situation out
		if c := &a.Counts[i]; c.Kind == obligation.Situation && !a.Generated && c.NotApplicable == c.Runs() {
			lines = append(lines, obligation.NotApplicable.String()+": "+c.Describe())
		}
	}
	if more := len(topics) - mostTopics; more > 0 {
		lines = append(lines, fmt.Sprintf("%v: %d more (--json lists them)", obligation.NotShown, more))
	}
	return lines
}

// ReplayStep is the step for a gap without a remedy of its own.
func ReplayStep(seed uint64) string { return fmt.Sprintf("replay seed %d with --log to see why", seed) }

// lists reports whether an obligation was missed so often that a pass says little about it.
func (a *Account) lists(c *obligation.Count) bool {
	switch {
	case c.Missed == 0:
		return false
	case c.Kind == obligation.Situation:
		return !a.Generated && c.Shown+c.NotApplicable == 0
	case c.Varies && c.Need != obligation.Optional && c.Shown > 0:
		return !a.Generated // the user has asked for it, and only some runs had the evidence
	case c.Kind == obligation.Rule || c.Kind == obligation.Activity:
		return !a.Generated && c.Shown == 0
	case c.Kind != obligation.Effect:
		return false
	case c.Name == noeffect.Recovery:
		return true
	case slices.Contains([]string{noeffect.Liveness, noeffect.History, noeffect.Replication}, c.Name):
		return 2*c.Missed > a.Passed // the whole check had nothing to examine
	case (verdict.IsShape(c.Key) || verdict.IsKnob(c.Key)) && c.Missed == a.Passed:
		return true // every run had it, so the name of a generator may have asked for it
	case a.Generated:
		return c.Shown == 0 && c.Missed >= generatedTries
	case c.Reason == timeline.Unchanged || c.Reason == timeline.Unpromoted:
		return c.Missed*often >= a.Passed
	}
	return (a.Passed-c.Missed)*rarely <= a.Passed
}

func (a *Account) label(missed uint64) string {
	switch {
	case a.Passed == 1:
		return obligation.NotShown.String()
	case missed == a.Passed:
		return fmt.Sprintf("%v in any of the %d runs that passed", obligation.NotShown, a.Passed)
	}
	return fmt.Sprintf("%v in %d of the %d runs that passed", obligation.NotShown, missed, a.Passed)
}

func listRounds(numbers []string) string {
	const most = 5
	switch n := len(numbers); {
	case n == 0:
		return ""
	case n == 1:
		return ", round " + numbers[0]
	case n > most:
		return fmt.Sprintf(", %d rounds", n)
	default:
		return ", rounds " + phrase.And(numbers)
	}
}

// Unconfirmed describes a `sometimes` state that was not reached with other seeds than the file's.
func Unconfirmed(u scenarios.Unreached) string {
	return fmt.Sprintf("%s: %v: no run reached %q under sometimes (run the file's own seeds, which must reach it)",
		u.File.Path, obligation.NotShown, u.State)
}

// Unreached describes a `sometimes` state that none of a file's own seeds has reached.
func Unreached(u scenarios.Unreached) string {
	return fmt.Sprintf("no seed reached %q, which the scenario lists under sometimes", u.State)
}

// UnreachedAfterKnown describes such a state if it fails nothing, because some runs had known failures.
func UnreachedAfterKnown(u scenarios.Unreached) string {
	return fmt.Sprintf("%v: no seed reached %q, and known failures may have ended runs early (fix those first)",
		obligation.NotShown, u.State)
}
