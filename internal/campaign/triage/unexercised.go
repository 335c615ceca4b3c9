package triage

import (
	"fmt"
	"slices"
	"strconv"

	"raftsim/internal/engine/timeline"
	"raftsim/internal/model/noeffect"
	"raftsim/internal/util/lists"
	"raftsim/internal/util/phrase"
	"raftsim/scenarios"
)

// Unexercised counts, for one file, the parts of the scenario that had no effect in runs that passed.
type Unexercised struct {
	runs uint64
	// topics are in the order in which they came up.
	topics []*topic
}

// topic counts the runs that omitted one thing. Its note is that of the first such run.
type topic struct {
	noeffect.Note
	missed uint64
	last   uint64 // the latest such run, so that a run counts once
}

const (
	// mostTopics is how many things are told of one file.
	mostTopics = 5
	// rarely is the share of runs, one in so many, below which what was tried was hardly tried.
	rarely = 20
	// often is the share of runs from which on it is told that a change of members did not happen: a pass may rest on it.
	often = 5
)

// AddRun records a run's omissions if it passed. A failure ends a run early, so it omits entries for that reason alone.
func (u *Unexercised) AddRun(r *scenarios.Result) {
	if r.Verdict == scenarios.Pass {
		u.Add(r.Omissions)
	}
}

// Add records the omissions of a run that passed.
func (u *Unexercised) Add(notes []noeffect.Note) {
	u.runs++
	for _, n := range notes {
		i := slices.IndexFunc(u.topics, func(t *topic) bool {
			return t.Line == n.Line && t.Round == n.Round && t.Topic == n.Topic && t.Detail == n.Detail
		})
		if i < 0 {
			i = len(u.topics)
			u.topics = append(u.topics, &topic{Note: n})
		}
		if t := u.topics[i]; t.last != u.runs {
			t.missed++
			t.last = u.runs
		}
	}
}

// Lines lists what no run, or hardly any, has exercised. Rounds of an entry that fared alike share a line.
func (u *Unexercised) Lines() (lines []string) {
	var groups []topic
	rounds := map[topic][]string{}
	for _, t := range u.topics {
		late := (t.Reason == timeline.Unchanged || t.Reason == timeline.Unpromoted) && t.missed*often >= u.runs
		if (u.runs-t.missed)*rarely > u.runs && !late && !tooOftenVacuous(t.Topic, t.missed, u.runs) {
			continue
		}
		group := topic{Note: t.Note, missed: t.missed}
		group.Round = min(group.Round, 1)
		groups = lists.AppendNew(groups, group)
		if t.Round > 0 {
			rounds[group] = append(rounds[group], strconv.Itoa(t.Round+1))
		}
	}
	for _, g := range groups[:min(len(groups), mostTopics)] {
		lines = append(lines, u.describe(g.Subject(listRounds(rounds[g]))+": "+g.Reason, g.missed))
	}
	if more := len(groups) - mostTopics; more > 0 {
		lines = append(lines, fmt.Sprintf("%d more actions were rarely or never exercised; --json lists them", more))
	}
	return lines
}

func (u *Unexercised) describe(what string, missed uint64) string {
	switch tried := u.runs - missed; {
	case u.runs == 1:
		return "not exercised: " + what
	case tried == 0:
		return fmt.Sprintf("not exercised in any of the %d runs that passed: %s", u.runs, what)
	case tried*rarely > u.runs:
		return fmt.Sprintf("%s in %d of the %d runs that passed", what, missed, u.runs)
	default:
		return fmt.Sprintf("exercised in only %d of the %d runs that passed: %s", tried, u.runs, what)
	}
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
	return fmt.Sprintf("%s: not checked: no run reached %q under sometimes, which only the file's own seeds must reach",
		u.File.Path, u.State)
}

// Unreached describes a `sometimes` state that none of a file's own seeds has reached.
func Unreached(u scenarios.Unreached) string {
	return fmt.Sprintf("no seed reached %q, which the scenario lists under sometimes", u.State)
}

// UnreachedAfterKnown describes such a state if it fails nothing, because some runs had known failures.
func UnreachedAfterKnown(u scenarios.Unreached) string {
	return fmt.Sprintf("not exercised: no seed reached %q, and known failures may have ended runs early", u.State)
}
