package render

import (
	"maps"
	"slices"
	"strings"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/campaign/userfile"
	"raftsim/internal/cli/console"
	"raftsim/internal/model/noeffect"
	"raftsim/internal/model/script"
	"raftsim/internal/util/lists"
	"raftsim/internal/util/phrase"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// unexercised collects, for one file, the parts of the scenario that had no effect in runs that passed.
type unexercised struct {
	counts triage.Unexercised
	// lacks has the actions that wanted a method which the Raft under test does not have, by the reason.
	lacks map[string][]string
	// states describes the `sometimes` states that no run reached, and that fail nothing.
	states []string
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
	u.lacks[why] = lists.AppendNew(u.lacks[why], action)
}

// printLacks prints, for each method that the subject lacks, the actions that needed it.
func (t *Table) printLacks(s console.Streams) {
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
			s.Subject, strings.Join(slices.Compact(actions[why]), ", "), phrase.Count(files[why], "scenario"), why)
	}
}

// print lists what no run, or hardly any, has exercised.
func (u *unexercised) print(s console.Streams, name string) {
	for _, line := range u.counts.Lines() {
		s.Sayf("%s: %s\n", name, line)
	}
	for _, line := range u.states {
		s.Sayf("%s\n", line)
	}
}

// lines returns all notes on the file, for a report that lists each file by itself.
func (u *unexercised) lines() []string {
	lines := append(u.counts.Lines(), u.states...)
	for _, why := range slices.Sorted(maps.Keys(u.lacks)) {
		lines = append(lines, "not exercised: "+strings.Join(u.lacks[why], ", ")+": "+why)
	}
	return lines
}

// settleStates moves the unreached `sometimes` states that fail nothing from a summary to the notes of their files.
// Known failures excuse a state, because they may have ended runs early.
func (t *Table) settleStates(sum *scenarios.Summary) {
	note := func(u scenarios.Unreached, text string) {
		notes := &t.notesOf(t.Row(u.File.Path)).unexercised
		notes.states = append(notes.states, text)
	}
	for _, u := range sum.Unconfirmed {
		note(u, triage.Unconfirmed(u))
	}
	var failing []scenarios.Unreached
	for _, u := range sum.Unreached {
		if t.Row(u.File.Path).Verdicts[assess.KnownFailure] == 0 {
			failing = append(failing, u)
		} else {
			note(u, u.File.Path+": "+triage.UnreachedAfterKnown(u))
		}
	}
	sum.Unreached, sum.Unconfirmed = failing, nil
}

// printUnconfirmed names the `sometimes` states of a file on disk that one passing run has not reached.
func printUnconfirmed(s console.Streams, file scenarios.File, r *scenarios.Result) {
	if r.Verdict != scenarios.Pass || userfile.KindOf(file.Path) != userfile.Scenario {
		return
	}
	for _, e := range file.Scenario.Expect {
		some, _ := e.Want.(script.Sometimes)
		for _, state := range some.States {
			if !slices.Contains(r.Reached, state) {
				s.Printf("  %s\n", triage.Unconfirmed(scenarios.Unreached{File: file, State: state}))
			}
		}
	}
}
