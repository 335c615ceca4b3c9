package application

import (
	"fmt"

	"raftsim/internal/failure"
	"raftsim/internal/model/statemachine"
)

// repetitions is how often a call is repeated to show that it is not deterministic. Go iterates over a map of two
// entries in the same order 7 times out of 8, so this misses a dependence on map order about once in 10^11 tries.
const repetitions = 200

func digestText(digest uint64) string { return fmt.Sprintf("%016x", digest) }

// state returns the text by which machines are compared.
func (p *replica) state(m *statemachine.Machine) string {
	if m.Digest != nil {
		return digestText(m.Digest())
	}
	return p.snapshot(m)
}

// compareState compares the replica with the reference, if both have applied the same commands.
func (p *replica) compareState() {
	if r := p.run; !p.astray && !r.unstable && p.applied == len(r.log) {
		p.expectState(p.state(r.reference))
	}
}

func (p *replica) expectState(want string) {
	if p.astray || p.run.unstable {
		return
	}
	got := p.state(&p.machine)
	if p.astray || statemachine.Equivalent(got, want) || p.isUnstable(&p.machine, got) {
		return
	}
	if p.machine.Digest != nil {
		p.differs(fmt.Sprintf("%v has the digest %s instead of %s", p.node, got, want))
		return
	}
	p.differs(fmt.Sprintf("%v has the snapshot %s instead of %s", p.node, excerpt(got, want), excerpt(want, got)))
}

// isUnstable reports whether a machine's state, which it has just described, is described differently next time.
func (p *replica) isUnstable(m *statemachine.Machine, state string) bool {
	for i := 0; i < repetitions && !p.run.unstable; i++ {
		p.run.unstable = p.state(m) != state
	}
	return p.run.unstable
}

// excerpt quotes a text around its first difference from another.
func excerpt(text, other string) string {
	const before, after = 20, 40
	at := 0
	for at < len(text) && at < len(other) && text[at] == other[at] {
		at++
	}
	from, to := max(0, at-before), min(len(text), at+after)
	quoted := fmt.Sprintf("%#q", text[from:to])
	if from > 0 {
		quoted = "…" + quoted
	}
	if to < len(text) {
		quoted += "…"
	}
	return quoted
}

// differs reports that the replica disagrees with the reference. The failure blames Apply only if new machines disagree
// too, and Restore only if they do not.
func (p *replica) differs(text string) {
	r, kind := p.run, failure.MachineDiffers
	if !p.replaysAgree() {
		kind = failure.NondeterministicApply
	} else if p.restored {
		kind = failure.RestoredMachineDiffers
	}
	p.astray = true
	fields := failure.Fields{Node: p.node, Text: text}
	positions := make([]int, p.applied)
	for i := range positions {
		positions[i], fields.Index = i, r.log[i].index
	}
	fields.OtherText = r.recent(positions)
	r.watch.Fail(kind, fields)
}

// replaysAgree reports whether new machines that apply the replica's commands all return the reference's results, and
// reach the same state.
func (p *replica) replaysAgree() bool {
	// A long log gives a nondeterministic Apply as many chances as many short ones do.
	const mostCommands, leastReplays = 20_000, 4
	r, first := p.run, ""
	for i := range min(repetitions, max(leastReplays, mostCommands/(p.applied+1))) {
		m := r.spec.New()
		for _, e := range r.log[:p.applied] {
			if !statemachine.Equivalent(r.apply(&m, e.command), e.result) {
				return false
			}
		}
		if state := p.state(&m); i == 0 {
			first = state
		} else if !statemachine.Equivalent(state, first) && !p.isUnstable(&m, state) {
			return false
		}
	}
	return true
}
