package live

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/model/script"
	"raftsim/internal/util/phrase"
	"raftsim/scenarios"
)

// Unwatched lists the invariants that are skipped for real nodes.
func Unwatched() []string { return []string{"refinement"} }

// Check returns a [script.Errors] that locates every part of the scenario that real nodes do not support.
func Check(f scenarios.File, seed uint64) error {
	lines := strings.Split(string(f.Source), "\n")
	var errs script.Errors
	say := func(at script.Position, what string) {
		e := &script.Error{File: f.Path, Line: at.Line, Column: at.Column, What: what}
		if at.Line > 0 && at.Line <= len(lines) {
			e.Text = strings.TrimSuffix(lines[at.Line-1], "\r")
		}
		if !slices.ContainsFunc(errs, func(o *script.Error) bool { return *o == *e }) { // rounds of a repeat
			errs = append(errs, e)
		}
	}
	sc := f.With(seed)
	if sc.Mutant != "" {
		say(script.Position{},
			fmt.Sprintf("mutant: %s exists only in the simulator; real nodes run the unmutated core", sc.Mutant))
	}
	if sc.Shape.Traits != 0 {
		say(script.Position{}, "shape: real nodes all run alike; use raftsim run --server raftd")
	}
	if sc.Cluster.DiskSync.Max != 0 {
		say(script.Position{}, "disk_sync: raftsim cannot set the speed of a real disk; use raftsim run --server raftd")
	}
	for i := range sc.Timeline {
		if why := impossible(sc.Timeline[i].Action); why != "" {
			say(sc.Timeline[i].Position, why)
		}
	}
	for _, x := range sc.Expect {
		switch want := x.Want.(type) {
		case script.Violates:
			say(x.Position, "violates: real nodes are not deterministic, so a violation cannot be expected")
		case script.Audit:
			if sc.Generator() == "" { // a case runs without its audit
				say(x.Position, "audit: real nodes cannot lose power; use raftsim run --server raftd")
			}
		case script.Always:
			unseen := func(p string) bool { return slices.Contains(Unwatched(), p) }
			if len(want.Properties) > 0 && !slices.ContainsFunc(want.Properties, func(p string) bool { return !unseen(p) }) {
				say(x.Position, fmt.Sprintf("always: %s cannot be checked with real nodes", strings.Join(want.Properties, ", ")))
			}
		default:
			if !script.CheckOf(want).Live {
				say(x.Position, want.Key()+": real nodes do not support this check; use raftsim run --server raftd")
			}
		}
	}
	if len(errs) == 0 {
		return nil
	}
	return errs
}

// ignored returns the warnings about the settings that real nodes cannot follow, although the simulated ones do.
func ignored(f scenarios.File, seed uint64) []string {
	if !f.With(seed).Cluster.POSIXDisks {
		return nil
	}
	return []string{f.Path + ": cluster.disk has no effect: a real node is only killed, so it loses no write " +
		"(raftsim run --server raftd cuts the power)"}
}

// impossible says why an action cannot be done to a real node, "" when it can.
func impossible(a script.Action) string {
	switch a := a.(type) {
	case script.Await:
		if a.Event == script.EventUnsyncedSend {
			return "await: raftsim cannot observe the unsynced writes of a real disk"
		}
		if a.Event.Inside() {
			return "await: raftsim cannot look inside a real node; use run --server raftd"
		}
	case script.Run, script.Stop, script.Upgrade, script.Move:
		return a.Verb() + ": this action needs a simulated server; use run --server raftd"
	}
	if !script.VerbOf(a).Has(script.Live) {
		return fmt.Sprintf("%s: real nodes support only %s; use raftsim run",
			a.Verb(), phrase.And(script.VerbsWith(script.Live)))
	}
	return ""
}
