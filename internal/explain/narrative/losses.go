package narrative

import (
	"slices"
	"time"

	"raftsim/internal/explain/recording"
	"raftsim/internal/failure"
	"raftsim/internal/linux/drive"
	"raftsim/internal/model/script"
	"raftsim/raft"
)

// This file relates missing state to the changes that power failures undid. A missing sync is named only if such a
// change was made before the acknowledgement that depended on it.

// lostBefore reports whether a crash between two events undid a change that had been made by a time. id selects a
// node, unless it is [raft.None].
func (f *finder) lostBefore(id raft.NodeID, made time.Duration, after, at int) bool {
	for _, p := range f.PowerFailures {
		between := uint64(p.Event) >= f.Events[after].ID && uint64(p.Event) <= f.Events[at].ID
		early := func(l drive.Loss) bool { return l.At <= made }
		if between && (id == raft.None || id == p.Node) && slices.ContainsFunc(p.Lost, early) {
			return true
		}
	}
	return false
}

// lostWrite states the rule if a majority restarted between an operation and a read that does not reflect it.
func (f *finder) lostWrite(v *Violation, x *Explanation) {
	_, read, newer := contradiction(v)
	if newer == nil {
		return
	}
	known := f.When(newer.Client, newer.Return, recording.Answer)
	answer := f.When(read.Client, read.Return, recording.Answer)
	x.LossesFit = f.lostBefore(raft.None, newer.Return, known, answer)
	restarted := map[raft.NodeID]bool{}
	for i := known; i < answer; i++ {
		if e := &f.Events[i]; e.Kind == recording.Boot && f.Nodes[e.Node-1].At(known).Up {
			restarted[e.Node] = true
		}
	}
	switch {
	case 2*len(restarted) <= len(f.Nodes):
	case x.LossesFit:
		x.Rule = "a write is acknowledged only once a majority has synced it to disk (paper Figure 2). A majority " +
			"restarted before this read, and a power failure undid changes from before the acknowledgement"
	default:
		x.Rule = "an acknowledged write survives restarts, and a node recovers it before it serves reads " +
			"(paper Figure 2). A majority restarted before this read"
	}
}

// forgottenState says whether a program that has forgotten a term, a vote or an entry had it in an unsynced file.
func (f *finder) forgottenState(v *Violation, x *Explanation, at int) {
	if v.Property == script.NoPanic && len(v.Nodes) == 1 {
		x.LossesFit = f.lostBefore(v.Nodes[0], f.Events[at].At, 0, at)
		return
	}
	if !v.about(failure.Disk) {
		return
	}
	id := v.Fields.Node
	promised := f.lastPromise(v, at)
	switch {
	case !v.kind.Forgets() || promised < 0 || !f.decoded(at):
		x.LossesFit = f.lostBefore(raft.None, f.Events[at].At, 0, at)
	case f.lostBefore(id, f.Events[promised].At, promised, at):
		x.LossesFit, x.Rule = true, failure.RuleSyncFirst
	case f.lostBefore(id, f.Events[at].At, promised, at):
		x.Rule = failure.RuleDurable // only later changes were lost, which may have replaced the earlier ones
	default:
		f.because, x.Rule = "the restart lost nothing that it had written to its files", failure.RuleDurable
	}
}

// lastPromise returns the last of a violation's events that took place on its node before a restart, or -1.
func (f *finder) lastPromise(v *Violation, at int) int {
	id, promised := v.Fields.Node, -1
	boots := func(e recording.Event) bool { return e.Kind == recording.Boot && e.Node == id }
	for _, event := range v.Fields.Events {
		i := f.Place(event)
		if i < 0 || i >= at || f.Events[i].Node != id || f.Events[i].Kind == recording.Crash {
			continue
		}
		if slices.ContainsFunc(f.Events[i+1:at+1], boots) {
			promised = max(promised, i)
		}
	}
	return promised
}
