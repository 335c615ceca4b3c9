package commands

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/engine/timeline"
	"raftsim/internal/model/noeffect"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// unexercised counts, for one file, what runs that passed did not try although the scenario wanted to. A pass of a
// whole sweep is vacuous in what no run tried, or hardly any.
type unexercised struct {
	runs uint64
	// topics are in the order in which they came up.
	topics []*topic
	// lacks has the actions that wanted a method which the Raft under test does not have, by the reason.
	lacks map[string][]string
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

// add takes in a run.
func (u *unexercised) add(r *scenarios.Result) {
	if r.Verdict != scenarios.Pass {
		return
	}
	u.runs++
	for _, n := range r.Omissions {
		if strings.HasPrefix(n.Reason, subject.NoMethod) {
			u.lack(n.Reason, n.Topic)
			continue
		}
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

func (u *unexercised) lack(why, action string) {
	if u.lacks == nil {
		u.lacks = map[string][]string{}
	}
	if !slices.Contains(u.lacks[why], action) {
		u.lacks[why] = append(u.lacks[why], action)
	}
}

// printLacks prints, for each method that the subject lacks, the actions that needed it.
func (t *Table) printLacks(s Streams) {
	actions, files := map[string][]string{}, map[string]uint64{}
	for _, r := range t.rows {
		for why, list := range r.unexercised.lacks {
			actions[why] = append(actions[why], list...)
			files[why]++
		}
	}
	for _, why := range slices.Sorted(maps.Keys(actions)) {
		slices.Sort(actions[why])
		s.Sayf("not exercised with %v: %s, in %s that passed (%s)\n",
			s.Subject, strings.Join(slices.Compact(actions[why]), ", "), Count(files[why], "scenario"), why)
	}
}

// print lists what no run, or hardly any, has exercised. Rounds of an entry that fared alike share a line.
func (u *unexercised) print(s Streams, name string) {
	var groups []topic
	rounds := map[topic][]string{}
	for _, t := range u.topics {
		late := t.Reason == timeline.Unchanged && t.missed*often >= u.runs
		if (u.runs-t.missed)*rarely > u.runs && !late {
			continue
		}
		group := topic{Note: t.Note, missed: t.missed}
		group.Round = min(group.Round, 1)
		if !slices.Contains(groups, group) {
			groups = append(groups, group)
		}
		if t.Round > 0 {
			rounds[group] = append(rounds[group], strconv.Itoa(t.Round+1))
		}
	}
	for _, g := range groups[:min(len(groups), mostTopics)] {
		s.Sayf("%s: %s\n", name, u.describe(g.Subject(listRounds(rounds[g]))+": "+g.Reason, g.missed))
	}
	if more := len(groups) - mostTopics; more > 0 {
		s.Sayf("%s: %d more actions were rarely or never exercised; --json lists them\n", name, more)
	}
}

func (u *unexercised) describe(what string, missed uint64) string {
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
		return ", rounds " + strings.Join(numbers[:n-1], ", ") + " and " + numbers[n-1]
	}
}
