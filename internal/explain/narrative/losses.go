package narrative

import (
	"slices"
	"time"

	"raftsim/internal/explain/recording"
	"raftsim/internal/failure"
	"raftsim/internal/linux/drive"
	"raftsim/internal/model/script"
	"raftsim/raft"
	"raftsim/scenarios/subject"
)

// This file relates missing state to the changes that power failures undid. A missing sync is named only if such a
// change was made before the acknowledgement that depended on it.

// lostBefore reports whether a crash between two events undid a change that had been made by a time. id selects a
// node, unless it is [raft.None].
func lostBefore(q query, id raft.NodeID, made time.Duration, after, at int) bool {
	for _, p := range q.PowerFailures {
		between := uint64(p.Event) >= q.Events[after].ID && uint64(p.Event) <= q.Events[at].ID
		early := func(l drive.Loss) bool { return l.At <= made }
		if between && (id == raft.None || id == p.Node) && slices.ContainsFunc(p.Lost, early) {
			return true
		}
	}
	return false
}

// lostWrite states the rule if a majority restarted between an operation and a read that does not reflect it.
func lostWrite(f *finder, v *Violation) Diagnosis {
	_, read, newer := contradiction(v)
	if newer == nil {
		return Diagnosis{}
	}
	known := f.When(newer.Client, newer.Return, recording.Answer)
	answer := f.When(read.Client, read.Return, recording.Answer)
	d := Diagnosis{lossesFit: lostBefore(f.query, raft.None, newer.Return, known, answer)}
	restarted := map[raft.NodeID]bool{}
	for i := known; i < answer; i++ {
		if e := &f.Events[i]; e.Kind == recording.Boot && f.Nodes[e.Node-1].At(known).Up {
			restarted[e.Node] = true
		}
	}
	switch {
	case 2*len(restarted) <= len(f.Nodes):
	case d.lossesFit:
		d.Rule = "a write is acknowledged only once a majority has synced it to disk (paper Figure 2). A majority " +
			"restarted before this read, and a power failure undid changes from before the acknowledgement"
	default:
		d.Rule = "an acknowledged write survives restarts, and a node recovers it before it serves reads " +
			"(paper Figure 2). A majority restarted before this read"
	}
	return d
}

// forgottenState says whether a program that has forgotten a term, a vote or an entry had it in an unsynced file. For a
// program that halts, which is often in recovery, it adds the latest restart.
func forgottenState(f *finder, v *Violation) Diagnosis {
	id, at, promised := v.Fields.Node, v.at, lastPromise(f.query, v, v.at)
	if v.Property == script.NoPanic && len(v.Nodes) == 1 && int(v.Nodes[0]) <= len(f.Nodes) && v.Nodes[0] != raft.None {
		if t := &f.Nodes[v.Nodes[0]-1]; len(t.States) > 0 && t.At(at).Shows != subject.ShowsAll {
			f.restarted(t.ID, t.States[0].Event, at)
		}
		return Diagnosis{lossesFit: lostBefore(f.query, v.Nodes[0], f.Events[at].At, 0, at)}
	}
	d := Diagnosis{Rule: failure.RuleDurable, Damage: f.moment(promised)}
	switch {
	case !v.about(failure.Disk):
		return Diagnosis{}
	case !v.kind.Forgets() || promised < 0 || !f.decoded(at):
		return Diagnosis{lossesFit: lostBefore(f.query, raft.None, f.Events[at].At, 0, at)}
	case lostBefore(f.query, id, f.Events[promised].At, promised, at):
		d.lossesFit, d.Rule = true, failure.RuleSyncFirst
	case !lostBefore(f.query, id, f.Events[at].At, promised, at): // later changes may have replaced the earlier ones
		d.Text = "the restart lost nothing that it had written to its files"
	}
	f.follow(promised, itself)
	return d
}

// lastPromise returns the last of a violation's events that took place on its node before a restart, or -1.
func lastPromise(q query, v *Violation, at int) int {
	id, promised := v.Fields.Node, -1
	for _, cited := range v.Fields.Events {
		i := q.Place(cited)
		if i >= 0 && q.Events[i].Node == id && q.Events[i].Kind != recording.Crash && q.lastBoot(id, i, at) >= 0 {
			promised = max(promised, i)
		}
	}
	return promised
}
