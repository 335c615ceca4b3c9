package server

import (
	"cmp"
	"slices"
	"time"

	"raftsim/internal/hosts/serverfile"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// admissionPoll is how often raftsim looks at a cluster that it is forming.
const admissionPoll = 50 * time.Millisecond

// JoinPlan says how a cluster forms. The zero value is for nodes that know their members from the start.
type JoinPlan struct {
	// Founder is the node that the others join.
	Founder raftdef.NodeID
	// LateNodes makes the other nodes wait for the founder's election, and start one at a time. LateServices names the
	// services that start after them. Delay is the least time that the founder is given.
	LateNodes    bool
	LateServices []string
	Delay        time.Duration
	// AddFrom, unless it is 0, is the first node that raftsim adds.
	AddFrom raftdef.NodeID
	// LikeJoiners is set if the nodes that the file does not describe start like the joiners that it does.
	LikeJoiners bool
	// ByItself is set if a new node asks to join when it starts.
	ByItself bool
	// Fixed is set if no way was found to form a larger cluster.
	Fixed bool
	// Took is when the cluster of the start-up check had formed, and PerNode the time for each further node.
	Took, PerNode time.Duration
	// Add, Remove and Transfer are guesses that have passed their tests, or nil.
	Add, Remove, Transfer *MemberRequest
}

// Grows reports whether the cluster forms by joining.
func (p *JoinPlan) Grows() bool { return p.Founder != raftdef.None }

// staged reports whether the cluster of the start-up check waits for the founder's election.
func (p *JoinPlan) staged() bool { return p.LateNodes || p.LateServices != nil || p.AddFrom == 1 }

// Adds reports whether raftsim adds a node.
func (p *JoinPlan) Adds(id raftdef.NodeID) bool {
	return p.AddFrom != raftdef.None && id >= p.AddFrom && id != p.Founder
}

// admission forms the initial cluster as an operator would: it waits for the founder, and brings in one node at a
// time. The checks take all initial nodes for voters, so this is no membership change to them.
type admission struct {
	formation *formation
	plan      *JoinPlan
	nodes     [sim.MaxNodes + 1]entrance
	polling   bool
	// founderLate is set if the scenario starts the founder after the other nodes.
	founderLate bool
	// founderUp is since when the founder has been listening, or 0. founded is set once it has had time for its election.
	founderUp time.Duration
	founded   bool
	// finished is set once all running nodes have been brought in.
	finished bool
}

// entrance is the progress of one node. Times are 0 until the event.
type entrance struct {
	startedAt, addedAt, promotedAt, retryAt time.Duration
	// via is the boot at which a request is in flight, or nil. failure is the outcome of the latest one.
	via     *node
	failure error
}

// booted starts to poll, unless the nodes need no help.
func (a *admission) booted() {
	if w := a.formation.world; a.plan.Grows() && !a.polling {
		a.polling = true
		w.At(w.Now()+1, a.poll) // after the boots of all nodes at this instant
	}
}

func (a *admission) manages(id raftdef.NodeID) bool {
	return id != a.plan.Founder && (a.plan.LateNodes || a.founderLate || a.plan.Adds(id))
}

// holds reports whether a host has to wait before its first start.
func (a *admission) holds(h *host) bool {
	if h.node == nil {
		return !a.finished && slices.Contains(a.plan.LateServices, h.spec.Name)
	}
	return !h.node.joins() && a.manages(h.node.id) && a.nodes[h.node.id].startedAt == 0 &&
		!h.cluster.record(h.spec).started
}

// pending reports whether a node has yet to be promoted.
func (a *admission) pending(id raftdef.NodeID) bool {
	return a.plan.Adds(id) && a.formation.server.file.Members.Promote != nil && a.nodes[id].promotedAt == 0
}

// members returns those of the initial nodes that an operator would list for a node's start.
func (a *admission) members(initial []raftdef.NodeID, self raftdef.NodeID) []raftdef.NodeID {
	return slices.DeleteFunc(slices.Clone(initial), func(id raftdef.NodeID) bool {
		return a.plan.Adds(id) && (id > self || !a.plan.Adds(self)) && a.nodes[id].startedAt == 0
	})
}

// election returns the time within which a sole voter elects itself.
func (a *admission) election() time.Duration {
	s := a.formation.server
	return 2*cmp.Or(s.found.Timing.ElectionMax, a.formation.cluster.firstOptions.Timeouts.ElectionMax) + time.Second
}

func (a *admission) poll() {
	f := a.formation
	a.watchFounder()
	waiting := !a.founded
	for _, id := range f.initial(a.manages) {
		if n := f.cluster.nodes[id]; !waiting && !n.down && !f.world.Paused(id) {
			waiting = !a.advance(n)
		}
	}
	// A boot starts the polling again, but the end of a pause does not.
	a.polling, a.finished = waiting || f.initial(f.world.Paused) != nil, a.finished || !waiting
	if a.polling {
		f.world.At(f.world.Now()+admissionPoll, a.poll)
	}
}

func (a *admission) watchFounder() {
	f, now := a.formation, a.formation.world.Now()
	founder := f.cluster.nodes[a.plan.Founder]
	a.founderLate = a.founderLate || founder == nil
	if founder == nil || founder.down || f.world.Paused(founder.id) || !founder.serves() {
		a.founderUp = 0
		return
	}
	a.founderUp = cmp.Or(a.founderUp, now)
	a.founded = a.founded || f.reached(founder.id) || now >= a.founderUp+max(a.plan.Delay, a.election())
}

// advance takes the next step for a node, and reports whether the next node may follow.
func (a *admission) advance(n *node) bool {
	f, e, now, commands := a.formation, &a.nodes[n.id], a.formation.world.Now(), &n.file.Members
	switch {
	case !a.plan.Adds(n.id):
		e.startedAt = cmp.Or(e.startedAt, now)
		return f.joined(n.id) || now >= e.startedAt+a.election()
	case e.startedAt == 0 && f.initial(func(id raftdef.NodeID) bool { return !a.manages(id) && a.awaits(id) }) != nil:
	case e.startedAt == 0 && commands.Promote != nil && e.addedAt == 0:
		a.ask(n, addMember, &e.addedAt)
	case e.startedAt == 0:
		e.startedAt = now
	case f.reached(n.id) && a.pending(n.id):
		a.ask(n, promoteMember, &e.promotedAt)
	case f.reached(n.id):
		return f.joined(n.id)
	// A leader loses its quorum to a voter that is not up yet, but some servers listen only once they are members.
	case n.serves() || commands.JoinArgs != nil || now >= e.startedAt+a.election():
		a.ask(n, addMember, &e.addedAt)
	}
	return false
}

// awaits reports whether a node is running, and has yet to join.
func (a *admission) awaits(id raftdef.NodeID) bool {
	return id != a.plan.Founder && !a.formation.cluster.nodes[id].down && !a.formation.joined(id)
}

// ask sends a request for a node to the leader, unless one is in flight. A success may be a refusal with status 200,
// so the request is repeated after a while even then.
func (a *admission) ask(n *node, op memberOperation, succeededAt *time.Duration) {
	f, e := a.formation, &a.nodes[n.id]
	leader := f.cluster.nodes[cmp.Or(f.latestLeader, a.plan.Founder)]
	if e.via == leader || leader.down || f.world.Now() < e.retryAt {
		return
	}
	e.via = leader
	leader.machine.Kernel.After(0, func() {
		leader.administer(op, f.cluster.member(n.id), func(err error) {
			e.via, e.failure, e.retryAt = nil, err, f.world.Now()+restartDelay
			if err == nil {
				*succeededAt, e.retryAt = f.world.Now(), f.world.Now()+JoinCatchUp
			}
		})
	})
}

// Joiners returns the nodes of the start-up check other than the founder.
func (p *JoinPlan) Joiners(f *serverfile.File) (ids []raftdef.NodeID) {
	for id := raftdef.NodeID(1); int(id) <= f.StartupNodes(); id++ {
		if id != p.Founder {
			ids = append(ids, id)
		}
	}
	return ids
}

// applyJoins describes the nodes that start like the joiners of the start-up check.
func (s *server) applyJoins() {
	if plan := &s.found.Joins; plan.LikeJoiners {
		joiners := plan.Joiners(s.file)
		s.file = cmp.Or(s.file.WithJoinersLike(joiners[0], joiners[1]), s.file)
	}
}
