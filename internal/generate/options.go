package generate

import (
	"slices"
	"time"

	"raftsim/internal/generate/effect"
	"raftsim/internal/model/script"
)

// mixedShare is the percentage of the random scenarios of [Swarm] whose nodes differ in their options.
const mixedShare = 12

// withMixedOptions may mix the options of a scenario from [WorldOf]. That generator does not do so itself, because
// results files of earlier releases hold only its seeds.
func withMixedOptions(s *script.Scenario, seed uint64) *script.Scenario {
	w := &world{seed: seed, kind: "fuzz", s: s}
	d := w.roll("mixed cluster")
	if !d.chance(mixedShare) {
		return s
	}
	w.mixOptions(d)
	return finish(s)
}

// mixOptions gives some nodes other options. If nodes crash, it also changes options meanwhile, which each node picks
// up at its next restart. It adds no other entries, so a subject without these options runs the same faults.
func (w *world) mixOptions(d dice) {
	for range d.between(1, 2) {
		w.add(script.Trigger{Kind: script.At}, w.otherOptions(d), named(d.between(1, w.s.Cluster.Nodes)))
	}
	restarts := func(e script.Entry) bool { return e.Action.Verb() == script.Crash{}.Verb() }
	if slices.ContainsFunc(w.s.Timeline, restarts) {
		w.add(script.Trigger{Kind: script.At, From: d.time(time.Millisecond, w.s.Duration/2)}, w.otherOptions(d))
	}
}

// otherOptions returns at least one option that differs from the cluster's, and is safe beside it.
func (w *world) otherOptions(d dice) script.Configure {
	c := &w.s.Cluster
	var a script.Configure
	choose := func(key string, percent int, safe bool) bool {
		chosen := d.chance(percent) && safe
		if chosen {
			a.Keys = append(a.Keys, key)
		}
		return chosen
	}
	leased := c.Reads == script.ReadsLease
	a.Values.PreVote = choose("pre_vote", 60, true) && !c.PreVote
	a.Values.CheckQuorum = choose("check_quorum", 40, !leased && !removes(w.s)) && !c.CheckQuorum
	if choose("reads", 30, !leased) && c.Reads == script.ReadsLog {
		a.Values.Reads = script.ReadsIndex
	}
	if choose("snapshot_every", 30, c.SnapshotEvery > 0) {
		a.Values.SnapshotEvery = c.SnapshotEvery * one(d, 2, 5, 20)
	}
	if len(a.Keys) == 0 {
		a.Keys, a.Values.PreVote = []string{"pre_vote"}, !c.PreVote
	}
	return a
}

// removes reports whether a node leaves the cluster. It then disrupts every node that lacks CheckQuorum.
func removes(s *script.Scenario) bool {
	return slices.ContainsFunc(s.Timeline, func(e script.Entry) bool {
		join, _ := e.Action.(script.Join)
		return join.InsteadOf != nil || e.Action.Verb() == script.Remove{}.Verb()
	})
}

// receivedOptions removes the options that the subject would not receive.
func (f *fitter) receivedOptions(a script.Configure) script.Configure {
	for _, s := range a.Settings() {
		if effect.Option(f.under, s.Key).Open() {
			a = a.Without(s.Key)
		}
	}
	return a
}
