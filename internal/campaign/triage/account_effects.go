package triage

import (
	"cmp"
	"fmt"
	"maps"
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

// Unexercised is a part of a scenario that had no effect in some runs.
type Unexercised struct {
	// Remedy is "" if the user cannot change the scenario.
	Title, Reason, Remedy string
	Missed                uint64
}

// Unexercised lists the events that no run, or hardly any, has shown. skip, if not nil, selects gaps that the caller
// describes itself.
func (a *Account) Unexercised(skip func(*obligation.Count) bool) (all []Unexercised) {
	var topics []topic
	rounds, seeds := map[topic][]string{}, map[topic]uint64{}
	tails, all := a.unfinishedRepeats()
	for i := range a.Counts {
		c := &a.Counts[i]
		first, cutShort := tails[c.Line]
		if !a.lists(c) || skip != nil && skip(c) || cutShort && c.Round >= first {
			continue
		}
		t := topic{c.Key, c.Reason, c.Remedy, c.Missed}
		t.key.Round = min(c.Round, 1)
		topics, seeds[t] = lists.AppendNew(topics, t), cmp.Or(seeds[t], c.Seed)
		if c.Round > 0 {
			rounds[t] = append(rounds[t], strconv.Itoa(c.Round+1))
		}
	}
	for _, t := range topics {
		step := cmp.Or(t.remedy, ReplayStep(seeds[t]))
		if a.Generated && t.key.Kind == obligation.Effect && !concernsSubject(t.key) {
			step = ""
		}
		all = append(all, Unexercised{t.key.Title(listRounds(rounds[t])), t.reason, step, t.missed})
	}
	return all
}

// concernsSubject reports whether a gap's remedy changes the subject's description, and not the scenario.
func concernsSubject(k obligation.Key) bool {
	return k.Name == noeffect.History && k.Detail == "" || k.Name == noeffect.Replication ||
		k.Name == noeffect.Recovery || verdict.IsShape(k) || verdict.IsKnob(k)
}

// unfinishedRepeats finds the repeated entries whose last rounds have all had no effect, as when a run ends before
// them. It returns the first such round by line, and one gap for the lines that have fared alike.
func (a *Account) unfinishedRepeats() (tails map[int]int, gaps []Unexercised) {
	type progress struct{ done, rounds int }
	entries, counts := map[int]progress{}, map[obligation.Key]*obligation.Count{}
	for i := range a.Counts {
		if c := &a.Counts[i]; c.Kind == obligation.Effect && c.Line > 0 {
			p := entries[c.Line]
			p.rounds = max(p.rounds, c.Round+1)
			if !a.lists(c) {
				p.done = max(p.done, c.Round+1)
			}
			entries[c.Line], counts[obligation.Key{Line: c.Line, Round: c.Round}] = p, c
		}
	}
	tails = map[int]int{}
	var previous progress
	var lines []string
	for _, line := range slices.Sorted(maps.Keys(entries)) {
		p := entries[line]
		first := counts[obligation.Key{Line: line, Round: p.done}]
		if p.done == 0 || p.rounds-p.done < 2 || first == nil {
			continue
		}
		tails[line] = p.done
		if p == previous {
			lines = append(lines, strconv.Itoa(line))
			gaps[len(gaps)-1].Title = "lines " + phrase.And(lines)
			continue
		}
		previous, lines = p, []string{strconv.Itoa(line)}
		gaps = append(gaps, Unexercised{
			Title: "line " + lines[0], Missed: first.Missed, Remedy: "raise duration, or repeat fewer rounds",
			Reason: fmt.Sprintf("only %d of %d rounds took place; in the next, %s", p.done, p.rounds, first.Reason),
		})
	}
	return tails, gaps
}

// Effects describes the first few gaps of [Account.Unexercised].
func (a *Account) Effects(skip func(*obligation.Count) bool) (lines []string) {
	topics := a.Unexercised(skip)
	for _, t := range topics[:min(len(topics), mostTopics)] {
		lines = append(lines, a.label(t.Missed)+": "+t.Title+": "+withStep(t.Reason, t.Remedy))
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
		return c.Shown == 0 && c.Missed >= generatedTries && !c.Incidental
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
