package watch

import (
	"cmp"
	"time"

	"raftsim/raft"
	"raftsim/raft/kv"
	"raftsim/raft/replica"
	"raftsim/scenarios/script"
	"raftsim/scenarios/subject"
)

// guarantees holds the parts of the promises check that apply to any Raft. They require only what the paper and the
// dissertation do, and allow for hosts that report state or send messages a write later. The built-in Raft gets the
// stricter checks of [promises] instead.
type guarantees struct {
	w *Watch
	// on reports whether the subject is another Raft, and checks which parts are enabled in this run.
	on     bool
	checks [partCount]bool
	// accepted counts the deliveries of each write, less the rejections.
	accepted map[requestID]int
	// preVoted reports whether any node has sent a PreVote request.
	preVoted bool
	// tenures and elections are indexed by node ID.
	tenures   []tenure
	elections []election
}

type requestID struct {
	session kv.SessionID
	seq     uint64
}

func (g *guarantees) init(w *Watch) {
	g.w = w
	g.on = w.Subject != nil && !w.Promises && w.Judges(script.Promises)
	if !g.on {
		return
	}
	for p := range partCount {
		g.checks[p] = g.relevant(p) && g.excluded(p) == ""
	}
	g.accepted = map[requestID]int{}
	g.tenures = make([]tenure, len(w.nodes))
	g.elections = make([]election, len(w.nodes))
}

func (g *guarantees) broken(id raft.NodeID, format string, args ...any) {
	g.w.promises.broken(id, format, args...)
}

// booted forgets the node's previous boot.
func (g *guarantees) booted(id raft.NodeID) {
	if g.on {
		g.tenures[id] = tenure{heard: make([]time.Duration, len(g.w.nodes))}
		g.elections[id] = election{peers: make([]preVotes, len(g.w.nodes))}
	}
}

// observed is called after every event on a node.
func (g *guarantees) observed(n *Node) {
	if g.checks[partCheckQuorum] || g.checks[partRemovedLeader] {
		g.checkTenure(n)
	}
	if g.checks[partPreVote] {
		g.elections[n.ID].noteConfiguration(n.Configuration())
	}
}

// received is called before a node handles a message. m is nil if the message maps to no RPC.
func (g *guarantees) received(to, from raft.NodeID, m *raft.Message) {
	if g.checks[partCheckQuorum] {
		g.tenures[to].heard[from] = g.w.world.Now()
	}
	if m != nil && (g.checks[partPreVote] || g.checks[partStickiness]) {
		g.noteElectionMessage(&g.w.nodes[to], from, m)
	}
}

// sent checks a message that leaves a node.
func (g *guarantees) sent(n *Node, to raft.NodeID, m *raft.Message) {
	if int(to) >= len(g.w.nodes) {
		return
	}
	switch {
	case m.Kind == raft.MsgRequestPreVote:
		g.preVoted = true
	case m.Kind == raft.MsgRequestVote && g.applies(partPreVote):
		g.checkCampaign(n, m)
	case m.Kind == raft.MsgPreVoteReply && m.PreVoteReply.Granted && g.applies(partStickiness):
		g.checkGrant(n, to)
	case m.Kind == raft.MsgTimeoutNow && g.applies(partTransfer):
		g.checkTransfer(n, &g.w.nodes[to], m.Term)
	}
}

// requested counts a delivery of a write.
func (g *guarantees) requested(q *kv.Request) {
	if g.checks[partRejection] && q.Op != kv.Get && q.Session != 0 {
		g.accepted[requestID{q.Session, q.Seq}]++
	}
}

// rejected counts a response which says that the request had no effect.
func (g *guarantees) rejected(a *replica.Response) {
	if id := (requestID{a.Session, a.Seq}); g.accepted[id] > 0 {
		g.accepted[id]--
	}
}

// applied checks that some node accepted a write before its first application.
func (g *guarantees) applied(node raft.NodeID, a *replica.Applied) {
	id := requestID{a.Session, a.Seq}
	if count, ok := g.accepted[id]; ok && count == 0 && !a.Repeat {
		g.broken(node, "%v applies request %d of session %d, although every attempt was rejected",
			node, a.Seq, a.Session)
	}
	delete(g.accepted, id)
}

// checkMembers checks that every difference between two committed configurations was requested. A Raft may take
// intermediate steps: add a voter as a learner first, demote a voter before removing it, or remove a wiped node before
// adding it again.
func (g *guarantees) checkMembers(was, now *raft.Configuration) {
	if !g.applies(partMembership) {
		return
	}
	asked := &g.w.promises
	for _, n := range g.w.all {
		id := n.ID
		join, learn, remove := asked.comers[id], asked.learners[id], asked.leavers[id]
		// A node that crashes before its first sync also comes back with a new identity.
		old := cmp.Or(MemberOf(was.Voters, id), MemberOf(was.Outgoing, id), MemberOf(was.Learners, id))
		newDisk := n.Wiped || n.PutBack || old != nil && !n.Keeps(*old)
		replaced := (join || learn) && newDisk
		mayVote := join || learn && !g.w.Subject.Has(subject.Learners)
		switch {
		case hasVote(now, id) && !hasVote(was, id) && !mayVote:
			g.broken(id, "%v is a voter without a request", id)
		case now.Member(id) && !was.Member(id) && !join && !learn:
			g.broken(id, "%v is a learner without a request", id)
		case was.Member(id) && !now.Member(id) && !remove && !replaced:
			g.broken(id, "%v is no longer a member without a request", id)
		case hasVote(was, id) && !hasVote(now, id) && !learn && !remove && !newDisk:
			g.broken(id, "%v loses its vote without a request: its disk is unchanged", id)
		}
	}
}

// hasVote reports whether a node is in either voter set.
func hasVote(c *raft.Configuration, id raft.NodeID) bool {
	return MemberOf(c.Voters, id) != nil || MemberOf(c.Outgoing, id) != nil
}

// checkTransfer checks that a leader brings its successor up to date before TimeoutNow (Raft dissertation §3.10). Only
// durable entries count, because the leader may have appended others while the message waited for a write.
func (g *guarantees) checkTransfer(leader, target *Node, term raft.Term) {
	own, other := &leader.Seen, &target.Seen
	if own.Term != term || other.Term > term || target.Wiped || target.PutBack || target.Shows() != subject.ShowsAll {
		return
	}
	if other.LastIndex < own.DurableIndex {
		g.broken(leader.ID, "%v transfers leadership to %v, whose log ends at entry %d, and its own at %d",
			leader.ID, target.ID, other.LastIndex, own.LastIndex)
	}
}
