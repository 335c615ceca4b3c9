package ledger

import (
	"slices"

	"raftsim/internal/engine/observe"
	"raftsim/internal/engine/timers"
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	wirecheck "raftsim/internal/wire/check"
	"raftsim/raft/raftdef"
)

// withoutEffects drops a premature answer if the node's next messages show that it had taken the entry for committed.
// The answer is then the effect of that commit, although it was seen first.
func withoutEffects(all []Failure) []Failure {
	for i, answer := range all {
		commits := func(f Failure) bool {
			return wirecheck.BreaksCommits(f.Property, f.Code) && slices.Contains(f.After, answer.ID) &&
				f.Fields.Node == answer.Fields.Node && f.Fields.Index >= answer.Fields.Index
		}
		if !wirecheck.BreaksAnswers(answer.Property, answer.Code) || !slices.ContainsFunc(all, commits) {
			continue
		}
		all = slices.Delete(all, i, i+1)
		for k := range all {
			all[k].After = slices.DeleteFunc(slices.Clone(all[k].After), func(id string) bool { return id == answer.ID })
		}
		break
	}
	return all
}

// markEffects records for each of a run's failures the first other one that accounts for it.
func markEffects(all []Failure) []Failure {
	for i := range all {
		for k := range all {
			effect, cause := &all[i], &all[k]
			if effect.Code != cause.Code && effect.Fields.EffectOf+cause.Fields.EffectOf == "" && accountsFor(cause, effect) {
				effect.Fields.EffectOf = cause.Property + "/" + cause.Code
			}
		}
	}
	return all
}

// accountsFor reports whether a run's failure has disproved a premise of another. A cause may be detected after its
// effect, but must then concern the same node or entry.
func accountsFor(cause, effect *Failure) bool {
	c, e := cause.Finding, effect.Finding
	switch {
	case c.Kind != observe.Violated || e.Kind != observe.Violated || c.Warning:
		return false
	case silences(cause, effect):
		return true
	case c.Origin != failure.FromWire && c.Origin != failure.FromState && c.Origin != failure.FromService,
		e.Origin == failure.FromReport:
		return false
	}
	if cause.At > effect.At { // the messages show a wrong log only after the service has seen it
		sameEntry := c.Fields.Index != 0 && c.Fields.Index == e.Fields.Index
		differs := failure.Lookup(e.Property, e.Code) == failure.CommandsDiffer
		return c.Origin == failure.FromWire && differs && (sameEntry || wirecheck.NeedsAnswers(c.Property, c.Code))
	}
	return disproved(c)&assumed(e) != 0
}

// silences reports whether a failure shows that a node had blocked, exited or lost a thread by the time at which
// another finding misses an act of that node.
func silences(cause, effect *Failure) bool {
	if !ShowsSilence(effect) {
		return false
	}
	c, e := &cause.Fields, &effect.Fields
	if cause.Property != script.NoPanic {
		isTimer := effect.Finding.Warning || effect.Finding.Origin == failure.FromTimer
		return isTimer && c.Thrower != raftdef.None && c.Traceback == e.Traceback
	}
	// A call counts as blocked only after its Duration, and may have begun as long after the node had stopped.
	concerned := e.Node == raftdef.None || slices.Contains(e.Named(), Culprit(cause.Finding))
	return concerned && effect.At >= cause.At-2*c.Duration
}

// ShowsSilence reports whether a failure can come from a thread that has stopped: something has not happened in time,
// or there have been too many elections.
func ShowsSilence(f *Failure) bool {
	k := failure.Lookup(f.Property, f.Code)
	loops := k == failure.MessageStorm || k == failure.ForwardingLoop
	return k != nil && !loops && (k.Unavailable() || k.Check == script.Progress ||
		k == timers.ElectionLate || k == timers.HeartbeatLate || k == failure.TooMany && f.Fields.Reason == "elections")
}
