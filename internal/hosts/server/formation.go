package server

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"raftsim/internal/failure"
	"raftsim/internal/model/operator"
	"raftsim/internal/wire"
	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

const (
	// joinSettle follows a joiner's first acknowledgement, so that its configuration commits. JoinCatchUp replaces it if
	// no acknowledgement is seen; the checks then decide whether the node follows.
	joinSettle, JoinCatchUp = 200 * time.Millisecond, 2 * time.Second
	// steadyBursts bursts of data, at least burstGap apart, are more than a request to join and a few retries.
	steadyBursts, burstGap = 8, 20 * time.Millisecond
)

// saysLeader matches the lines in which hashicorp/raft, etcd's raft, raft-rs and dragonboat announce a leadership.
var saysLeader = regexp.MustCompile(`(?i)entering leader state|became leader`)

// formation observes how the nodes of one run become a cluster. A sole voter leads without sending a message, so it
// also uses packets, log lines and answers to clients. It implements [operator.Formation].
type formation struct {
	presumptions

	world   *sim.World
	server  *server
	cluster *cluster
	nodes   [sim.MaxNodes + 1]arrival
	// firstLeader sent the first message of a leader. elects is set if a vote request came before it, which shows that
	// the nodes have known each other from the start.
	firstLeader raftdef.NodeID
	elects      bool
	// latestLeader is the latest leader that has reached another node.
	latestLeader raftdef.NodeID
	formed       bool
}

// arrival is the way of a node into the cluster. Times are 0 until the event.
type arrival struct {
	// root is the same for all nodes that leaders' messages have connected, and leader the latest of those leaders.
	root, leader raftdef.NodeID
	// reachedAt is when the node was first connected so, and ackedAt when it first accepted entries.
	reachedAt, ackedAt time.Duration
	// spoke is set once the node has sent or received one of Raft's messages.
	spoke bool
	// asked is the node to which it has sent a packet before it had received any from a node.
	asked    raftdef.NodeID
	received bool
	// bursts counts the arrivals of data, of which earlyBursts preceded Raft's messages.
	bursts, earlyBursts   int
	firstBurst, lastBurst time.Duration
	// lastData is the latest arrival of data from any host.
	lastData time.Duration
	own      *operator.OwnCluster
	// restartAdvice is set by an exit that the arguments of a first start may explain.
	restartAdvice string
}

var _ operator.Forming = (*node)(nil)

// Formation implements [operator.Forming].
func (n *node) Formation() operator.Formation { return &n.cluster.formation }

func (f *formation) sent(m *wire.Message) {
	a := &f.nodes[m.From]
	a.spoke = true
	switch {
	case m.Kind == wire.Vote || m.Kind == wire.PreVote:
		f.elects = f.elects || f.firstLeader == raftdef.None
	case m.Kind.FromLeader():
		f.firstLeader = cmp.Or(f.firstLeader, m.From)
	case m.Kind == wire.AppendReply && m.OK, m.Kind == wire.SnapshotReply:
		a.ackedAt = cmp.Or(a.ackedAt, f.world.Now())
	}
}

func (f *formation) delivered(m *wire.Message) {
	from, to := &f.nodes[m.From], &f.nodes[m.To]
	to.spoke = true
	if !m.Kind.FromLeader() {
		return
	}
	if !m.Secondary {
		f.latestLeader = m.From
	}
	from.leader, to.leader, from.root = m.From, m.From, cmp.Or(from.root, m.From)
	if to.root == from.root {
		return
	}
	now, merged := f.world.Now(), to.root
	from.reachedAt, from.ackedAt = cmp.Or(from.reachedAt, now), cmp.Or(from.ackedAt, now)
	to.root, to.reachedAt = from.root, now
	for i := range f.nodes {
		if merged != raftdef.None && f.nodes[i].root == merged {
			f.nodes[i].root = from.root
		}
	}
}

// packet records the arrival of a packet. from is [raftdef.None] for a service.
func (f *formation) packet(from, to raftdef.NodeID, hasData bool) {
	a, now := &f.nodes[to], f.world.Now()
	if sender := &f.nodes[from]; from != raftdef.None {
		a.received = true
		if !sender.received {
			sender.asked = cmp.Or(sender.asked, to)
		}
	}
	if !hasData {
		return
	}
	a.lastData = now
	if from == raftdef.None && f.server.file.Nodes != nil { // a script may poll nodes that it has yet to add
		return
	}
	if a.bursts == 0 || now-a.lastBurst >= burstGap {
		a.bursts, a.firstBurst, a.lastBurst = a.bursts+1, cmp.Or(a.firstBurst, now), now
		if !a.spoke {
			a.earlyBursts++
		}
	}
}

// rejoins discards the evidence that a node is a member, when it is added again.
func (f *formation) rejoins(id raftdef.NodeID) {
	f.nodes[id] = arrival{}
}

// exited discards the traffic of a node that has not joined, because the attempts of a crash loop are not steady.
func (f *formation) exited(id raftdef.NodeID) {
	if a := &f.nodes[id]; a.bursts < steadyBursts {
		a.bursts = 0
	}
}

// onWire reports whether the absence of Raft's messages means anything.
func (f *formation) onWire() bool {
	d := f.cluster.decoder
	return d != nil && d.Trouble() == "" && (f.server.found.Protocol != nil || f.firstLeader != raftdef.None)
}

// logged looks for a leadership that no vote can have preceded.
func (f *formation) logged(id raftdef.NodeID, line string) {
	a := &f.nodes[id]
	if a.spoke || a.own != nil || a.bursts > 0 && !f.onWire() {
		return
	}
	own := f.server.file.Log.Leader
	if own != nil && own.MatchString(line) || own == nil && saysLeader.MatchString(line) {
		f.ledAlone(a, "it logged that it leads")
	}
}

// served records the success of a request that reached a node at a time. If no data has arrived since, the node has
// neither forwarded the request nor waited for a follower.
func (f *formation) served(id raftdef.NodeID, q *kv.Request, begun time.Duration) {
	a := &f.nodes[id]
	if a.spoke || a.lastData >= begun || a.bursts >= steadyBursts && !f.onWire() {
		return
	}
	if a.own == nil && q.Op == kv.Put {
		f.ledAlone(a, "it acknowledged a write alone")
	}
	silent := f.initial(func(other raftdef.NodeID) bool { return other != id && f.nodes[other].bursts == 0 })
	if q.Op == kv.Put && silent != nil && f.server.checked && !f.server.found.Joins.Grows() && !f.onWire() {
		f.cluster.nodes[id].machine.Warn("it acknowledged a write alone, before the cluster had formed; if the nodes " +
			"join each other, set members.form, so that the clients wait")
	}
	if a.own != nil {
		a.own.Keys[q.Key] = true
	}
}

func (f *formation) ledAlone(a *arrival, sign string) {
	a.own = &operator.OwnCluster{
		Event: uint64(f.world.Event()), Keys: map[string]bool{},
		Sign: fmt.Sprintf("%s at %v", sign, f.world.Now().Round(time.Millisecond)),
	}
}

// founder returns the node that the others join, or the likeliest one.
func (f *formation) founder() raftdef.NodeID {
	if id := cmp.Or(f.server.found.Joins.Founder, f.firstLeader); id != raftdef.None {
		return id
	}
	for _, a := range f.nodes {
		if a.asked != raftdef.None && f.nodes[a.asked].asked == raftdef.None {
			return a.asked
		}
	}
	if id := slices.IndexFunc(f.nodes[:], func(a arrival) bool { return a.own != nil }); id > 0 {
		return raftdef.NodeID(id)
	}
	return f.server.file.LikelyFounder
}

// reached reports whether a node has been part of the founder's cluster. Without Raft's messages, or for a spare node
// that gets none, steady traffic has to do.
func (f *formation) reached(id raftdef.NodeID) bool {
	a := &f.nodes[id]
	return a.root != raftdef.None && a.root == cmp.Or(f.nodes[f.founder()].root, a.root) ||
		a.bursts >= steadyBursts && (!f.onWire() || f.server.file.Voters > 0)
}

// joined reports whether a node has been reached, and has had the time to become a voter.
func (f *formation) joined(id raftdef.NodeID) bool {
	a, now := &f.nodes[id], f.world.Now()
	return f.reached(id) && (a.ackedAt > 0 && now >= a.ackedAt+joinSettle || now >= a.reachedAt+JoinCatchUp)
}

// initial returns the nodes with which the run begins, as far as they have booted, that meet a condition.
func (f *formation) initial(meets func(raftdef.NodeID) bool) (ids []raftdef.NodeID) {
	for id := raftdef.NodeID(1); int(id) <= f.cluster.founders; id++ {
		if n := f.cluster.nodes[id]; n != nil && !n.joins() && f.cluster.member(id).status == voter && meets(id) {
			ids = append(ids, id)
		}
	}
	return ids
}

// outsiders returns the initial nodes that the founder's cluster has not reached.
func (f *formation) outsiders() []raftdef.NodeID {
	return f.initial(func(id raftdef.NodeID) bool { return id != f.founder() && !f.reached(id) })
}

// missing returns the outsiders, and the initial nodes that have yet to be promoted.
func (f *formation) missing() []raftdef.NodeID {
	return f.initial(func(id raftdef.NodeID) bool {
		return id != f.founder() && (!f.reached(id) || f.cluster.admission.pending(id))
	})
}

// complete reports whether all initial nodes have joined.
func (f *formation) complete() bool {
	return f.initial(func(id raftdef.NodeID) bool {
		return id != f.founder() && (!f.joined(id) || f.cluster.admission.pending(id))
	}) == nil
}

// Formed implements [operator.Formation].
func (f *formation) Formed() bool {
	f.formed = f.formed || !f.server.found.Joins.Grows() || f.complete()
	return f.formed
}

// Separation implements [operator.Formation].
func (f *formation) Separation() string {
	if !f.server.found.Joins.Grows() || f.missing() == nil {
		return ""
	}
	return f.describe()
}

// describe says who leads whom.
func (f *formation) describe() string {
	var parts []string
	for _, id := range f.initial(func(raftdef.NodeID) bool { return true }) {
		a := &f.nodes[id]
		followers := f.initial(func(other raftdef.NodeID) bool { return other != id && f.nodes[other].leader == id })
		switch {
		case followers != nil:
			parts = append(parts, fmt.Sprintf("%v leads %s", id, failure.List(followers)))
		case a.leader != raftdef.None && f.cluster.admission.pending(id):
			parts = append(parts, fmt.Sprintf("%v has not been promoted", id))
		case a.leader != raftdef.None:
		case a.own != nil:
			parts = append(parts, fmt.Sprintf("%v leads only itself", id))
		case f.reached(id):
			parts = append(parts, fmt.Sprintf("%v exchanges data that shows no leader", id))
		case a.asked != raftdef.None:
			parts = append(parts, fmt.Sprintf("%v has contacted %v, but has heard from no leader", id, a.asked))
		default:
			parts = append(parts, fmt.Sprintf("%v has heard from no leader", id))
		}
	}
	return strings.Join(parts, "; ")
}

// OwnCluster implements [operator.Formation].
func (f *formation) OwnCluster(id raftdef.NodeID) *operator.OwnCluster {
	own := f.nodes[id].own
	if own == nil || !f.cluster.nodes[id].joins() && (!f.server.found.Joins.Grows() || id == f.founder()) {
		return nil
	}
	own.Joined = f.reached(id)
	return own
}

// RestartAdvice implements [operator.Formation].
func (f *formation) RestartAdvice(id raftdef.NodeID) string { return f.nodes[id].restartAdvice }
