package judge

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/raft"
	"raftsim/scenarios/play"
	"raftsim/scenarios/script"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/watch"
	"raftsim/sim"
)

// liveness judges `liveness`: once the clients have stopped, a quorum of the voters is drawn, the core, and nobody else is healed.
// What the core has taken in must then be committed and applied by all of it, under a leader that it follows, and
// a client that asks anew be answered, within a bound. The others stay as broken as they are, and no message of the core
// reaches them, so that they neither help nor learn that all is well again.
//
// What they send still reaches the core where Raft claims to stand it: with PreVote and CheckQuorum (Raft dissertation §4.2.3,
// §9.6), from nodes that keep the time the file gives. Without, who hears nothing deposes every leader, and that the
// paper's Raft does not get on is no news; the core is then parted from them.
type liveness struct {
	r *Run
	// core is in order; in says so by NodeID.
	core []raft.NodeID
	in   []bool
	// kept are the cuts that keep the others from the core for as long as it is judged.
	kept []sim.CutID
	// ruined are those that found their disks damaged when they were to be healed, by NodeID.
	ruined []bool
	// begun is when the core was healed, within how long it has, what still holds it up included.
	begun, within time.Duration
	probe         *probe
	// lack says why nothing could be judged, "" when it was; hopeless that no quorum seemed to have its data.
	lack     string
	hopeless bool
	// widened is set if more than a quorum was healed, because a server is unsettled.
	widened bool
}

// await heals a core and plays on until it has finished; where the others are expected to hold the same, it then lets them hear
// the core again and settle. It returns false when the run is over.
func (l *liveness) await(r *Run, want *script.Liveness) bool {
	l.r = r
	if !l.judge(want) {
		return false
	}
	if l.rejoin(); l.lack == "" && !r.expect.replicas {
		return true
	}
	r.watch.LinksChanged()
	return r.settle()
}

// judge returns false when the run is over, and leaves in lack why nothing was judged.
func (l *liveness) judge(want *script.Liveness) bool {
	r := l.r
	l.ruined = make([]bool, len(r.watch.Nodes())+1)
	for whole := false; !whole; whole = !l.ruins() {
		if l.lack = l.choose(); l.lack != "" {
			l.hopeless = l.room() >= 1
			r.watch.Note("liveness: %s", l.lack)
			return true
		}
		l.heal()
		if !r.playUntil(r.play.World.Now()) { // they boot
			return false
		}
	}
	l.begun = r.play.World.Now()
	l.within = max(r.play.World.HeldUp(l.core)-l.begun, 0) + r.startup() + l.bound(want)
	l.probe = newProbe(l)
	limit, shortest := l.within+mostCatchUp*l.bound(want), l.shortestLog()
	for t := l.begun; t < l.begun+l.within; {
		t = min(t+max(r.scenario.Cluster.Heartbeat, time.Millisecond), l.begun+l.within)
		if !r.playUntil(t) {
			return false
		}
		if l.finished() {
			r.watch.Note("liveness: %v recovered within %v", l.core, r.play.World.Now()-l.begun)
			return l.agree()
		}
		// A backlog may replicate one entry at a time, so each entry adds to a derived time limit.
		if now := l.shortestLog(); want.Within == 0 && now > shortest {
			l.within = min(l.within+time.Duration(now-shortest)*l.timePerEntry(), limit)
			shortest = now
		}
	}
	if l.lack = l.impossible(); l.lack != "" {
		l.hopeless = true
		r.watch.Note("liveness: %s", l.lack)
		return true
	}
	r.unmet(script.Progress, fmt.Sprintf("%v was healed but did not recover within %v: %s", l.names(), l.within,
		l.unfinished()), l.core...)
	return r.watch.Finding() == nil
}

// shortestLog returns the lowest last index among the members in the quorum.
func (l *liveness) shortestLog() raft.Index {
	leader := l.leader()
	shortest := l.mostUpToDate().Seen.LastIndex
	for _, id := range l.core {
		if leader == nil || !l.left(id, leader) {
			shortest = min(shortest, l.r.watch.Node(id).Seen.LastIndex)
		}
	}
	return shortest
}

// mostUpToDate returns the node of the quorum whose log the others have to vote for.
func (l *liveness) mostUpToDate() *watch.Node {
	return l.r.watch.Node(slices.MaxFunc(l.core, func(a, b raft.NodeID) int {
		x, y := &l.r.watch.Node(a).Seen, &l.r.watch.Node(b).Seen
		return cmp.Or(cmp.Compare(x.LastTerm, y.LastTerm), cmp.Compare(x.LastIndex, y.LastIndex))
	}))
}

// outdated reports whether a node's configuration is no obstacle, because a voter with a better log has a later one.
// The node has to vote for that candidate even if it does not know it (Raft dissertation §4.1).
func (l *liveness) outdated(n *watch.Node) bool {
	best := l.mostUpToDate()
	c := best.Configuration()
	return c != nil && c.Voter(best.ID) && n.Seen.ConfigurationIndex < best.Seen.ConfigurationIndex
}

// timePerEntry allows for a leader that waits for each acknowledgement, and then for its next heartbeat.
func (l *liveness) timePerEntry() time.Duration {
	return 2*l.link().Latency.Max + play.SyncMax + l.r.scenario.Cluster.Heartbeat
}

// agree judges whether all of the core, which has applied the same, holds the same.
func (l *liveness) agree() bool {
	var nodes []*watch.Node
	leader := l.leader()
	for _, id := range l.core {
		if leader != nil && !l.left(id, leader) {
			nodes = append(nodes, l.r.watch.Node(id))
		}
	}
	l.r.sameReplicas(nodes)
	return l.r.watch.Finding() == nil
}

// ruins notes who of the core does not boot from a disk that is sound again: what was on it is damaged. It returns whether
// there is one.
func (l *liveness) ruins() bool {
	found := false
	for _, id := range l.core {
		if l.r.play.World.GaveUp(id) != nil {
			l.ruined[id], found = true, true
		}
	}
	return found
}

// unsettled reports whether the quorum includes a server for which it may not be a quorum. With an empty log, a server
// cannot tell whether it has lost data, and may need every other node. Or it may go by other members.
func (l *liveness) unsettled() bool {
	p := l.r.play
	return slices.ContainsFunc(l.core, p.Unsettled) && len(p.History().Operations()) > 0
}

// choose picks a random quorum to heal, or returns the reason none exists.
func (l *liveness) choose() string {
	r := l.r
	c := &r.scenario.Cluster
	if l.room() < 1 {
		return fmt.Sprintf("election timeouts of %v to %v with heartbeats every %v leave no time for a round trip",
			c.ElectionTimeout.Min, c.ElectionTimeout.Max, c.Heartbeat)
	}
	var able, lost []raft.NodeID
	for _, n := range r.watch.Nodes() {
		switch v := r.watch.Members.Find(n.ID); {
		case v == nil || !r.watch.Members.Configuration.Voter(n.ID):
		case n.Keeps(*v) && !l.ruined[n.ID]:
			able = append(able, n.ID)
		default:
			lost = append(lost, n.ID)
		}
	}
	l.core, l.in = nil, make([]bool, len(r.watch.Nodes())+1)
	for k := range able {
		// The draw 0 takes them in order.
		j := k + int(r.play.World.Draw("core that is healed", uint64(len(able)-k)))
		able[k], able[j] = able[j], able[k]
		l.in[able[k]] = true
		l.core = append(l.core, able[k])
		if !l.suffices() {
			continue
		}
		if k == len(able)-1 || !l.unsettled() {
			slices.Sort(l.core)
			return ""
		}
		l.widened = true
	}
	return fmt.Sprintf("no quorum of %v has its data: the disk of %s was erased or is damaged", r.watch.Members.Configuration, listed(lost))
}

// suffices says whether the core is a quorum, whatever is in force at the nodes that are up.
func (l *liveness) suffices() bool {
	if !l.quorum(l.r.watch.Members.Configuration) {
		return false
	}
	for _, n := range l.r.watch.Nodes() {
		if g := n.Configuration(); g != nil && l.r.watch.Members.Find(n.ID) != nil && g.Known() && !l.quorum(g) {
			return false
		}
	}
	return true
}

func (l *liveness) quorum(c *raft.Configuration) bool {
	return watch.QuorumOf(c, func(v raft.Member) bool { return l.in[v.ID] && l.r.watch.Node(v.ID).Keeps(v) })
}

// room is the longest latency with which elections come to an end: a heartbeat comes before anybody's timer, and
// timers lie far enough apart for one candidate to be ahead of the others now and then (Raft paper §5.2).
func (l *liveness) room() time.Duration {
	c := &l.r.scenario.Cluster
	spread := c.ElectionTimeout.Max - c.ElectionTimeout.Min
	return min(c.ElectionTimeout.Min-c.Heartbeat-2*play.SyncMax, spread-4*play.SyncMax) / 4
}

// link is what connects the core: the network of the file, as far as Raft can do with it.
func (l *liveness) link() sim.Link {
	link := play.BaseLink(l.r.scenario.Network)
	link.Loss, link.Reorder = min(link.Loss, mostLoss), min(link.Reorder, mostLoss)
	link.Some.Loss, link.Some.Reorder = min(link.Some.Loss, mostLoss), min(link.Some.Reorder, mostLoss)
	link.Tail = sim.Tail{}
	link.Latency.Max = min(link.Latency.Max, l.room())
	link.Latency.Min = min(link.Latency.Min, link.Latency.Max)
	return link
}

// disturbed is how many times as long a core has without PreVote. Whoever cannot win, for its log is behind, then takes the votes of a term from
// who can, and does so again and again: with three such nodes of four and lost messages one election of ten or so comes to an end.
const disturbed = 4

// bound is how long the core has once nothing holds it up.
func (l *liveness) bound(want *script.Liveness) time.Duration {
	if want.Within != 0 {
		return want.Within
	}
	c := &l.r.scenario.Cluster
	rounds := time.Duration(settleRounds)
	if !c.PreVote {
		rounds *= disturbed
	}
	return rounds * (max(c.ElectionTimeout.Max, c.Lease) + 2*l.link().Latency.Max)
}

// heal mends the core and what is between its nodes, and nothing else.
func (l *liveness) heal() {
	r, w := l.r, l.r.play.World
	r.watch.Note("liveness: only %v are healed", l.core)
	r.play.ForgetChanges() // nobody asks for changes any more; one that is under way is the core's to finish
	l.part()
	link := l.link()
	for _, id := range l.core {
		drift, timeouts := r.play.Drift(id), r.play.Timeouts(id)
		disk, timers := r.play.Disk(id), r.play.Timers(id)
		r.play.Healed(id)
		if disk != play.BaseDisk() {
			w.SetDisk(id, play.BaseDisk())
		}
		if timers != (sim.Timers{}) {
			w.SetTimers(id, sim.Timers{})
		}
		w.Restart(id)
		w.Resume(id) // first, since what it was told meanwhile comes with it
		if drift != 0 {
			w.SetClock(id, sim.Clock{})
		}
		w.Wake(id)
		if now := r.play.Timeouts(id); now != timeouts {
			w.SetTimeouts(id, now)
		}
		for _, other := range l.core {
			if other != id && w.Link(id, other) != link {
				w.SetLink(id, other, link)
			}
		}
	}
	if r.play.Link(raft.None, raft.None) != link {
		w.SetClientLink(link)
	}
	r.watch.LinksChanged()
	r.watch.UpdateRoles()
}

// part ends what parts the core, keeps what parts others, and keeps the core's messages from them.
func (l *liveness) part() {
	r, w := l.r, l.r.play.World
	l.rejoin() // of an earlier try
	type way struct{ from, to raft.NodeID }
	var severed, kept []way
	for _, a := range r.watch.Nodes() {
		for _, b := range r.watch.Nodes() {
			from, to := a.ID, b.ID
			switch {
			case from == to || l.in[from] && l.in[to]:
			case !w.Connected(from, to):
				severed = append(severed, way{from, to})
			case l.in[from], l.in[to] && !l.stood(from):
				kept = append(kept, way{from, to})
			}
		}
	}
	w.Heal()
	for _, s := range severed {
		w.Cut(s.from, s.to)
	}
	for _, k := range kept {
		l.kept = append(l.kept, w.Cut(k.from, k.to))
	}
}

// rejoin takes back what kept the others from the core, and was none of their faults.
func (l *liveness) rejoin() {
	for _, id := range l.kept {
		l.r.play.World.Undo(id)
	}
	l.kept = nil
}

// stood says whether the core has to stand what a node outside sends.
func (l *liveness) stood(id raft.NodeID) bool {
	c, t := &l.r.scenario.Cluster, l.r.play
	drift := t.Drift(id)
	latest := t.Timeouts(id).ElectionMax + t.Timers(id).Late.Max
	return c.PreVote && c.CheckQuorum && max(drift, -drift) <= mostDrift && latest <= 2*c.ElectionTimeout.Max
}

// leader is who leads the core, nil when nobody does.
func (l *liveness) leader() *watch.Node {
	var best *watch.Node
	for _, id := range l.core {
		if n := l.r.watch.Node(id); n.Up && n.Seen.Role == raft.Leader && (best == nil || n.Seen.Term > best.Seen.Term) {
			best = n
		}
	}
	return best
}

// finished says whether nothing is left to do for the core.
func (l *liveness) finished() bool { return l.probe.done && l.unfinished() == "" }

// unfinished says what is left to do, "" for nothing.
func (l *liveness) unfinished() string {
	shows := false
	for _, id := range l.core {
		n := l.r.watch.Node(id)
		if !n.Up {
			return fmt.Sprintf("%v is down", id)
		}
		shows = shows || n.Shows() != subject.ShowsNothing
	}
	leader := l.leader()
	switch {
	case !shows: // the client alone can tell
	case leader == nil:
		return "there is no leader"
	case leader.Seen.Commit < leader.Seen.LastIndex:
		return fmt.Sprintf("%v leads term %d and has committed %d of %d entries", leader.ID, leader.Seen.Term, leader.Seen.Commit, leader.Seen.LastIndex)
	case leader.Configuration() != nil && leader.Configuration().Joint():
		return fmt.Sprintf("%v leads term %d and its configuration is still joint", leader.ID, leader.Seen.Term)
	default:
		for _, id := range l.core {
			if behind := l.behind(l.r.watch.Node(id), leader); behind != "" {
				return behind
			}
		}
	}
	if !l.probe.done {
		return "a new client got no answer: " + l.probe.waits()
	}
	return ""
}

// left says whether a node of the core is no member any more for its leader, which tells it nothing then.
func (l *liveness) left(id raft.NodeID, leader *watch.Node) bool {
	g := leader.Configuration()
	return g != nil && !g.Member(id)
}

// behind says what a node of the core lacks of what its leader has.
func (l *liveness) behind(n, leader *watch.Node) string {
	s, to := &n.Seen, &leader.Seen
	switch {
	case n.Shows() == subject.ShowsNothing:
	case l.left(n.ID, leader):
	case s.Term != to.Term || !follows(n, leader):
		return fmt.Sprintf("%v does not follow %v, which leads term %d", n.ID, leader.ID, to.Term)
	case s.LastIndex != to.LastIndex || s.Commit != to.LastIndex || s.Applied != to.LastIndex:
		return fmt.Sprintf("%v has %d of the %d entries of leader %v, with commit index %d and applied index %d",
			n.ID, s.LastIndex, to.LastIndex, leader.ID, s.Commit, s.Applied)
	}
	return ""
}

// follows says whether a node follows the leader of its term, as far as it tells.
func follows(n, leader *watch.Node) bool {
	_, tells := n.View.Leader()
	return !tells || n.Seen.Leader == leader.ID
}

// impossible proves that the core could not finish, and is no fault of the process under test; "" when there is no proof.
func (l *liveness) impossible() string {
	last := raft.Index(0)
	for _, id := range l.core {
		n := l.r.watch.Node(id)
		last = max(last, n.Seen.LastIndex)
		c := n.Configuration()
		if c == nil {
			if n.Up {
				last = l.r.watch.Commit // it does not tell
			}
			continue
		}
		if !l.quorum(c) && !l.outdated(n) {
			return fmt.Sprintf("entry %d of %v's log makes the members %v, of whom %s is not a quorum",
				n.Seen.ConfigurationIndex, id, c, l.names())
		}
	}
	if last < l.r.watch.Commit {
		return fmt.Sprintf("no quorum has its data: entry %d was committed, and the logs of %s end at %d", l.r.watch.Commit, l.names(), last)
	}
	return ""
}

func (l *liveness) names() string { return "the quorum " + listed(l.core) }

// listed writes names as "n1, n2 and n4".
func listed(ids []raft.NodeID) string {
	var b strings.Builder
	for k, id := range ids {
		switch {
		case k == 0:
		case k == len(ids)-1:
			b.WriteString(" and ")
		default:
			b.WriteString(", ")
		}
		b.WriteString(id.String())
	}
	return b.String()
}
