package verdict

import (
	"time"

	"raftsim/internal/engine/observe"
	"raftsim/internal/engine/progress"
	"raftsim/internal/engine/workload"
	"raftsim/internal/model/operator"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// Goal is the progress that a stalled run lacks. An experiment asks only for that, and not for a pass, because the
// bug may strike again after a cure.
type Goal struct {
	Kind GoalKind
	// Node is the node that is to catch up, or to answer.
	Node raftdef.NodeID
	// Digest, unless it is 0, is the index that its digest must reach. A server's messages do not show what it applies.
	Digest uint64
}

// GoalKind is the type of a [Goal].
type GoalKind uint8

const (
	// NoGoal is for a stall whose end a repetition cannot observe.
	NoGoal GoalKind = iota
	// CatchUp is reached when a node follows a leader, and has the entries that it lacked.
	CatchUp
	// Elect is reached when a majority has followed one leader for [lastingTimeouts].
	Elect
	// Commit is reached when the cluster's commit index rises.
	Commit
	// Serve is reached when a new client has been served.
	Serve
	// Reconfigure is reached when other members are committed, and no change is left.
	Reconfigure
	// Calm is like Elect, with no more than [calmMessages] in that time.
	Calm
	// AnswerRead is reached when a node serves or refuses a read while it follows a lasting leader.
	AnswerRead
	// ShowWrite is reached when a read at the leader returns a new write.
	ShowWrite
)

const (
	lastingTimeouts = 3
	// calmMessages is the number of messages per node and heartbeat interval above which a storm goes on.
	calmMessages = 20
)

// goalWatch compares a cluster with its state at the start of an experiment.
type goalWatch struct {
	Goal
	r     *Run
	p     *progress.Quorum
	begun time.Duration
	// The following fields hold the longest log of a leader, the commit index, the index of the members, and the
	// position of the lagging node, at the start.
	last, commit, members, had raftdef.Index
	// accepted is set once the lagging node has accepted a decoded append or heartbeat, and acknowledged is the highest
	// index in those. The watch's own index would not do, because it outlives the loss of the entries.
	accepted     bool
	acknowledged raftdef.Index
	probe        workload.Probe
	// digest is the highest index in its digests, which were last requested at askedAt.
	digest  uint64
	askedAt time.Duration
	// busyAt is the last look at which a storm went on, and delivered the number of messages at the previous look.
	busyAt    time.Duration
	delivered uint64
	// excess counts the messages beyond [calmMessages].
	excess uint64
	calls  goalCalls
}

func newGoalWatch(r *Run, p *progress.Quorum, goal Goal) *goalWatch {
	w := r.watch
	g := &goalWatch{Goal: goal, r: r, p: p, last: w.Commit, commit: w.Commit, members: w.Members.Index}
	g.begun, g.busyAt = r.now(), r.now()
	g.delivered = r.play.World.Counters().Delivered
	if leader := w.Leader(); leader != raftdef.None {
		g.last = max(g.last, p.LastIndex(leader))
	}
	switch {
	case goal.Kind == Serve && len(p.Nodes) > 0:
		g.probe = r.play.Workload().Probe(p.Nodes)
		workload.AllowLatency(g.probe, p.Latency(p.Nodes))
		workload.ConfirmOutage(g.probe)
	case goal.Kind == CatchUp && goal.Digest == 0:
		g.had = w.Node(g.Node).Seen.Applied
		if p.OnWire() {
			g.had = w.Status(w.Node(g.Node)).LastIndex
		}
		observe.ListenToWire(w, g.noteReply)
	}
	return g
}

// noteReply ignores the replies to snapshots, because a node in a snapshot loop confirms each of them.
func (g *goalWatch) noteReply(m *wire.Message, delivered bool) {
	if delivered || m.From != g.Node || m.Has.All(wire.HasOK) && !m.OK {
		return
	}
	g.accepted = g.accepted || m.Kind == wire.AppendReply || m.Kind == wire.HeartbeatReply
	if m.Kind != wire.AppendReply || !m.OK { // a reply whose outcome is not decoded may be a rejection
		return
	}
	index := m.Index
	if m.Request != nil && !m.Has.All(wire.HasIndex) {
		index = m.Request.End()
	}
	g.acknowledged = max(g.acknowledged, raftdef.Index(max(index, 0)))
}

// countMessages is called once per heartbeat interval.
func (g *goalWatch) countMessages() {
	calm := g.delivered + calmMessages*uint64(len(g.p.Nodes))
	g.delivered = g.r.play.World.Counters().Delivered
	if g.delivered <= calm {
		return
	}
	g.excess += g.delivered - calm
	if g.Kind == Calm {
		g.busyAt = g.r.now()
	}
}

func (g *goalWatch) reached() bool {
	r, w := g.r, g.r.watch
	switch g.Kind {
	case CatchUp:
		if g.Digest > 0 {
			g.askForDigest()
			return g.digest >= g.Digest
		}
		return g.caughtUp()
	case Commit:
		return w.Commit > g.commit
	case Serve:
		return g.probe != nil && g.probe.Done()
	case Reconfigure:
		return w.Members.Index != g.members && !w.Members.Configuration.Joint() && !r.play.Changing()
	case AnswerRead:
		return g.answersRead()
	case ShowWrite:
		return g.showsWrite()
	}
	return g.leaderLasts()
}

func (g *goalWatch) leaderLasts() bool {
	r, w := g.r, g.r.watch
	leader, since := g.leader(), r.now()-lastingTimeouts*r.scenario.Cluster.ElectionTimeout.Max
	return leader != raftdef.None && since >= g.busyAt && (w.Hidden() || w.LedSince(leader, since))
}

// leader returns the leader of a connected majority. If only messages show roles, it must still be sending.
func (g *goalWatch) leader() raftdef.NodeID {
	r := g.r
	id := r.play.ReachableLeader()
	recent := max(g.begun, r.now()-r.scenario.Cluster.ElectionTimeout.Max)
	if id != raftdef.None && g.p.OnWire() && g.p.Wire(id).LedAt <= recent {
		return raftdef.None
	}
	return id
}

func (g *goalWatch) askForDigest() {
	r := g.r
	server, runs := r.play.World.Process(g.Node).(operator.Server)
	if !runs || r.now()-g.askedAt < r.scenario.Cluster.ElectionTimeout.Max {
		return
	}
	g.askedAt = r.now()
	server.Digest(func(d operator.Digest, err error) {
		if err == nil { // a stuck or starting server has none, and is asked again
			g.digest = max(g.digest, d.Index)
		}
	})
}

func (g *goalWatch) caughtUp() bool {
	p, w, id := g.p, g.r.watch, g.leader()
	if id == raftdef.None || !w.Node(g.Node).Up {
		return false
	}
	target := max(min(g.last, p.LastIndex(id)), g.commit) // a new leader may lack uncommitted entries
	if p.OnWire() {
		s := p.Wire(g.Node)
		has := g.acknowledged >= target || s.AckedAt > s.RejectedAt && (s.AckUnknown || !s.IndexesKnown)
		has = has || s.Acked >= target && s.RejectedAt <= g.begun // an idle leader may send no append
		return id == g.Node || g.accepted && has && s.Term == p.Wire(id).Term
	}
	n, leader := w.Node(g.Node), w.Node(id)
	_, named := n.View.Leader()
	follows := n.Seen.Term == leader.Seen.Term && (!named || n.Seen.Leader == id)
	matches := n.Seen.Commit >= target || n.Seen.LastIndex >= target && n.Seen.LastTerm == leader.Seen.LastTerm
	return follows && (n.Shows() != subject.ShowsAll || matches && n.Seen.Applied >= g.commit)
}

func (g *goalWatch) advanced() bool {
	return g.Kind == CatchUp && g.Digest == 0 && max(g.acknowledged, g.r.watch.Node(g.Node).Seen.Applied) > g.had
}
