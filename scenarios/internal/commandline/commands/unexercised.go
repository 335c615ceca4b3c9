package commands

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"raftsim/scenarios"
	timeline "raftsim/scenarios/play"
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

// topic is one thing the scenario wanted to try.
type topic struct {
	name string
	// why is what the first run that did not try it said.
	why    string
	missed uint64
	last   uint64 // the run that missed it last, so that a run counts once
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
	for _, line := range r.NotExercised {
		name, why := splitTopic(line)
		if strings.HasPrefix(why, subject.NoMethod) {
			u.lack(why, name[strings.LastIndex(name, " ")+1:])
			continue
		}
		i := slices.IndexFunc(u.topics, func(t *topic) bool { return t.name == name })
		if i < 0 {
			i = len(u.topics)
			u.topics = append(u.topics, &topic{name: name, why: why})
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

// printLacks says in a line for each method that the Raft under test does not have what was not exercised for want of it.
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

// splitTopic parts what was to be tried from why it was not, which differs between runs: "line 5: crash" and
// "no node matched the selector".
func splitTopic(line string) (name, why string) {
	parts := strings.SplitN(line, ": ", 3)
	if len(parts) == 1 {
		return line, ""
	}
	last := len(parts) - 1
	return strings.Join(parts[:last], ": "), parts[last]
}

// print says what was tried in no run, or hardly any. Rounds of an entry that repeats go into one line.
func (u *unexercised) print(s Streams, name string) {
	var lines []string
	rounds := map[string][]string{} // by line, with roundsOf in the place of their numbers
	for _, t := range u.topics {
		tried := u.runs - t.missed
		late := t.why == timeline.Unchanged && t.missed*often >= u.runs
		if tried*rarely > u.runs && !late {
			continue
		}
		what := t.name
		if t.why != "" {
			what += ": " + t.why
		}
		line := ""
		switch {
		case u.runs == 1:
			line = fmt.Sprintf("not exercised: %s", what)
		case tried == 0:
			line = fmt.Sprintf("not exercised in any of the %d runs that passed: %s", u.runs, what)
		case tried*rarely > u.runs:
			line = fmt.Sprintf("%s in %d of the %d runs that passed", what, t.missed, u.runs)
		default:
			line = fmt.Sprintf("exercised in only %d of the %d runs that passed: %s", tried, u.runs, what)
		}
		if m := roundOf.FindStringSubmatch(t.name); m != nil {
			line = strings.Replace(line, m[0], roundsOf, 1)
			rounds[line] = append(rounds[line], m[1])
		}
		if !slices.Contains(lines, line) {
			lines = append(lines, line)
		}
	}
	for _, line := range lines[:min(len(lines), mostTopics)] {
		s.Sayf("%s: %s\n", name, strings.Replace(line, roundsOf, listRounds(rounds[line]), 1))
	}
	if more := len(lines) - mostTopics; more > 0 {
		s.Sayf("%s: %d more actions were rarely or never exercised; --json lists them\n", name, more)
	}
}

// roundOf finds which round of an entry a topic is about; roundsOf stands for that where several are told together.
var roundOf = regexp.MustCompile(`, round (\d+)`)

const roundsOf = ", \x00"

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
