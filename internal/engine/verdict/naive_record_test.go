package verdict_test

import (
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/internal/model/script"
	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/sim"
)

// recording is a run as the naive evaluator sees it: the raw state after every event, and the clients' operations. It
// takes nothing from the code that checks expectations.
type recording struct {
	scenario *script.Scenario
	frames   []frame
	ops      []checker.Operation
	// started lists the timeline entries that have started.
	started []scenarios.Started
}

const recordedNodes = 5

type frame struct {
	at    time.Duration
	event uint64
	nodes []scenarios.NodeView
	// delivers is indexed by node ID, and 0 stands for the clients.
	delivers [recordedNodes + 1][recordedNodes + 1]bool
	// reaches is indexed by client and node.
	reaches [3][recordedNodes + 1]bool
	// members is the latest configuration that a node has known to be committed.
	members      *raftdef.Configuration
	membersIndex raftdef.Index
	// counts holds each total so far. For a count that the state cannot show exactly, it is an upper bound.
	counts [script.SplitVotes + 1]uint64
}

func recordRun(f scenarios.File, seed uint64) (*recording, scenarios.Result) {
	rec, now := &recording{scenario: f.Scenario}, frame{}
	res := f.Run(seed, scenarios.Options{
		Trace: now.countEvent,
		Observe: func(r *scenarios.Run) {
			now.update(r)
			rec.frames = append(rec.frames, now)
		},
		AtEnd: func(r *scenarios.Run) { rec.started = r.Started() },
	})
	rec.ops = res.History.Operations()
	return rec, res
}

func (f *frame) countEvent(e *sim.Event) {
	f.at, f.event = e.At, uint64(e.ID)
	switch {
	case e.Kind == sim.EventRequest && e.Request.Op == kv.Get:
		f.counts[script.Gets]++
	case e.Kind == sim.EventMessage && e.Message.Name() == raftdef.MsgInstallSnapshot.String():
		f.counts[script.SnapshotParts]++
	case e.Kind == sim.EventMessage && e.Message.Name() == raftdef.MsgTimeoutNow.String():
		f.counts[script.Transfers]++
	}
}

func (f *frame) update(r *scenarios.Run) {
	w, before := r.World(), f.nodes
	f.nodes = r.Nodes()
	f.counts[script.RPCs], f.counts[script.Bytes] = w.Counters().Messages, w.Counters().Bytes
	for i := range f.nodes {
		n := &f.nodes[i]
		for _, to := range f.nodes {
			f.delivers[n.ID][to.ID] = n.ID == to.ID || !w.Impeded(n.ID, to.ID) && w.Link(n.ID, to.ID).Loss < sim.Certain
		}
		f.reaches[1][n.ID], f.reaches[2][n.ID] = w.Reaches(1, n.ID), w.Reaches(2, n.ID)
		f.delivers[0][n.ID] = f.reaches[1][n.ID] || f.reaches[2][n.ID]
		if c := r.Watch().Node(n.ID).Configuration(); n.Up && c.Known() && n.ConfigurationIndex <= n.Commit &&
			(f.members == nil || n.ConfigurationIndex > f.membersIndex) {
			f.members, f.membersIndex = c, n.ConfigurationIndex
		}
		if before != nil && n.Up {
			f.countChanges(&before[i], n)
		}
	}
}

func (f *frame) countChanges(was, n *scenarios.NodeView) {
	count := func(m script.Metric, happened bool) {
		if happened {
			f.counts[m]++
		}
	}
	raise := func(m script.Metric, to uint64) { f.counts[m] = max(f.counts[m], to) }
	changed := n.Role != was.Role || n.Term != was.Term
	count(script.Elections, changed && n.Role == raftdef.Leader)
	count(script.Candidacies, changed && n.Role == raftdef.Candidate)
	count(script.Restarts, n.Boots > max(was.Boots, 1))
	count(script.Configurations, n.Role == raftdef.Leader && n.ConfigurationIndex > was.ConfigurationIndex)
	count(script.SplitVotes, uint64(n.Term) > f.counts[script.Terms])
	count(script.Overwrites, n.LastTerm != was.LastTerm)
	raise(script.Commits, uint64(n.Commit))
	raise(script.Terms, uint64(n.Term))
	raise(script.LogEntries, uint64(n.LastIndex-n.Base))
}

func runs(n scenarios.NodeView) bool { return n.Up && !n.Paused }

func (f *frame) majority(counts func(scenarios.NodeView) bool) bool {
	of := func(voters []raftdef.Member) bool {
		others := slices.DeleteFunc(slices.Clone(voters), func(v raftdef.Member) bool { return counts(f.nodes[v.ID-1]) })
		return len(voters) == 0 || 2*len(others) < len(voters)
	}
	return f.members != nil && of(f.members.Voters) && of(f.members.Outgoing)
}

func (f *frame) talks(a, b scenarios.NodeView) bool {
	return runs(a) && runs(b) && f.delivers[a.ID][b.ID] && f.delivers[b.ID][a.ID]
}

// leader returns the leader that a quorum follows: it runs, is in the leader's term, and exchanges messages with it.
func (f *frame) leader() raftdef.NodeID {
	for _, l := range f.nodes {
		if l.Role == raftdef.Leader && f.majority(func(n scenarios.NodeView) bool { return f.talks(l, n) && n.Term == l.Term }) {
			return l.ID
		}
	}
	return raftdef.None
}

func (f *frame) connected() bool {
	return slices.ContainsFunc(f.nodes, func(a scenarios.NodeView) bool {
		return f.majority(func(b scenarios.NodeView) bool { return f.talks(a, b) })
	})
}

func (f *frame) runningMembers() []scenarios.NodeView {
	absent := func(n scenarios.NodeView) bool { return !runs(n) || !f.members.Member(n.ID) }
	return slices.DeleteFunc(slices.Clone(f.nodes), absent)
}

func (r *recording) last() *frame { return &r.frames[len(r.frames)-1] }

// at returns the state after all events up to a time.
func (r *recording) at(t time.Duration) *frame {
	if i := slices.IndexFunc(r.frames, func(f frame) bool { return f.at > t }); i > 0 {
		return &r.frames[i-1]
	}
	return r.last()
}

// always reports whether a condition holds throughout a window or, if to is 0, at a deadline.
func (r *recording) always(by script.Deadline, from, to time.Duration, holds func(*frame) bool) bool {
	switch {
	case by.End:
		return holds(r.last())
	case to == 0:
		return holds(r.at(by.At))
	}
	return holds(r.at(from)) &&
		!slices.ContainsFunc(r.frames, func(f frame) bool { return from < f.at && f.at < to && !holds(&f) })
}
