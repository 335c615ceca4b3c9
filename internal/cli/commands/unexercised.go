package commands

import (
	"maps"
	"slices"
	"strings"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/model/noeffect"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// unexercised collects, for one file, the parts of the scenario that had no effect in runs that passed.
type unexercised struct {
	counts triage.Unexercised
	// lacks has the actions that wanted a method which the Raft under test does not have, by the reason.
	lacks map[string][]string
}

// add records a run.
func (u *unexercised) add(r *scenarios.Result) {
	if r.Verdict != scenarios.Pass {
		return
	}
	var notes []noeffect.Note
	for _, n := range r.Omissions {
		if strings.HasPrefix(n.Reason, subject.NoMethod) {
			u.lack(n.Reason, n.Topic)
		} else {
			notes = append(notes, n)
		}
	}
	u.counts.Add(notes)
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
	for _, r := range t.Rows {
		for why, list := range t.notesOf(r).unexercised.lacks {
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

// print lists what no run, or hardly any, has exercised.
func (u *unexercised) print(s Streams, name string) {
	for _, line := range u.counts.Lines() {
		s.Sayf("%s: %s\n", name, line)
	}
}
