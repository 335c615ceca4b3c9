package generate

import (
	"slices"
	"time"

	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

// mostJoiners is how many nodes come new to a world, at most.
const mostJoiners = 2

// members draws who loses its disk, who leaves and who joins. Together with nodes that stay down, those lost are fewer
// than would break a quorum of the nodes there were at first, whichever of the changes come about.
func (w *world) members() {
	if d := w.roll("wipe"); d.chance(25) {
		for range d.between(1, 2) {
			w.wipe(d)
		}
	}
	// Who left and does not know it yet disturbs those who stay, unless they are deaf to it (Raft dissertation §4.2.3).
	if d := w.roll("remove"); w.s.Cluster.CheckQuorum && d.chance(30) {
		for range d.between(1, 2) {
			w.remove(d)
		}
	}
	if d := w.roll("join"); d.chance(25) {
		w.join(d)
	}
	if d := w.roll("two lives"); w.s.Cluster.Nodes >= 3 && d.chance(12) {
		w.twoLives(d)
	}
	if d := w.roll("wipe who joins"); d.chance(30) {
		w.wipeNewcomer(d)
	}
}

// wipeNewcomer erases the disk of a node that is about to become a member, or has just become one, and has it join again.
func (w *world) wipeNewcomer(d dice) {
	for _, e := range w.s.Timeline {
		j, ok := e.Action.(script.Join)
		if !ok || w.loss == 0 || j.Nodes.Kind != script.SelNode || !newcomers(j, w.s.Cluster.Nodes) {
			continue
		}
		w.loss--
		t := script.Trigger{Kind: script.At, From: min(e.Trigger.From+d.time(time.Millisecond, one(d, 100*time.Millisecond, 20*time.Millisecond, time.Second)), w.s.Duration)}
		w.add(t, script.Wipe{Nodes: j.Nodes})
		w.add(script.Trigger{Kind: script.At, From: t.From}, j)
		return
	}
}

// newcomers says whether those who join are not of the first n nodes.
func newcomers(j script.Join, n int) bool {
	return !slices.ContainsFunc(append([]script.Selector{j.Nodes}, j.Nodes.List...), func(s script.Selector) bool { return s.Kind == script.SelNode && int(s.Node) <= n })
}

// wipe erases a disk. Who was wiped by its name may join again.
func (w *world) wipe(d dice) {
	n := w.s.Cluster.Nodes
	if w.loss == 0 {
		return
	}
	w.loss--
	t := d.window(w.s.Duration, time.Second)
	if d.chance(50) {
		t = d.moment(w.s.Duration)
	}
	if d.chance(25) {
		w.add(t, script.Wipe{Nodes: script.Selector{Kind: script.SelLeader}})
		return
	}
	who := named(d.between(1, n))
	w.add(t, script.Wipe{Nodes: who})
	if d.chance(70) {
		joins := d.after(t, w.s.Duration)
		w.add(joins, script.Join{Nodes: who})
		if d.chance(30) {
			w.namesake(d, who, t, joins.From)
		}
	}
}

// namesake has something that a node said before it was wiped arrive when another node of its name has joined, which is then asked to join once more.
func (w *world) namesake(d dice, who script.Selector, wiped script.Trigger, joins time.Duration) {
	said := []raftdef.MessageKind{raftdef.MsgVoteReply, raftdef.MsgReadIndex, raftdef.MsgInstallReply, raftdef.MsgPreVoteReply}
	late := script.Trigger{Kind: script.During, From: max(wiped.From-d.time(10*time.Millisecond, 500*time.Millisecond), 0)}
	if late.To = joins + d.time(200*time.Millisecond, 2*time.Second); late.To >= w.s.Duration {
		return
	}
	w.add(late, script.Hold{From: who, To: all, Messages: []string{one(d, said...).String()}})
	w.add(script.Trigger{Kind: script.At, From: min(late.To+d.time(0, 200*time.Millisecond), w.s.Duration)}, script.Join{Nodes: who})
}

// twoLives has a node lose its disk while something that it said, or that was said to it, is on its way. Another node of its name joins, and then
// the message arrives, at a moment at which it would count: when the new node stands for election or is asked to join, or when others need it.
func (w *world) twoLives(d dice) {
	who, other := w.pair(d)
	wiped := d.time(w.s.Duration/8, w.s.Duration/2)
	joins := wiped + d.time(0, one(d, 50*time.Millisecond, 300*time.Millisecond))
	late := joins + d.time(50*time.Millisecond, one(d, 600*time.Millisecond, 200*time.Millisecond, 2*time.Second))
	if w.loss == 0 || late >= w.s.Duration {
		return
	}
	w.loss--
	at := func(t time.Duration) script.Trigger {
		return script.Trigger{Kind: script.At, From: min(t, w.s.Duration)}
	}
	said := one(d, raftdef.MsgVoteReply, raftdef.MsgReadIndex, raftdef.MsgInstallReply, raftdef.MsgPreVoteReply, raftdef.MsgRequestVote, raftdef.MsgAppendReply)
	if w.s.Cluster.Reads != script.ReadsLog && d.chance(50) {
		said, w.s.Clients.ReadsAnywhere = raftdef.MsgReadIndex, true
	}
	h := script.Hold{From: who, To: all, Messages: []string{said.String()}}
	if said != raftdef.MsgAppendReply && d.chance(40) {
		h.From, h.To = h.To, h.From
	}
	ends := late
	if said == raftdef.MsgAppendReply { // without which the new node would not get to join
		ends = wiped + d.time(time.Millisecond, late-wiped)
	}
	w.add(script.Trigger{Kind: script.During, From: max(wiped-d.time(5*time.Millisecond, 300*time.Millisecond), 0), To: ends}, h)
	if d.chance(50) { // it stands for election, and somebody may go on in that term
		w.add(at(max(wiped-d.time(2*time.Millisecond, 60*time.Millisecond), 0)), script.FireTimeout{Nodes: who})
		if d.chance(40) {
			w.add(script.Trigger{Kind: script.During, From: wiped, To: late}, script.Partition{Groups: []script.Selector{list(other), {Kind: script.SelRest}}})
		}
	}
	learner := d.chance(30)
	if learner && d.chance(50) { // it is one already, and known by its disk
		w.add(at(max(wiped-d.time(100*time.Millisecond, 500*time.Millisecond), 0)), script.Join{Nodes: who, Learner: true})
	}
	w.add(at(wiped), script.Wipe{Nodes: who})
	w.add(at(joins), script.Join{Nodes: who, Learner: learner})
	if d.chance(40) { // somebody does not trust that it has joined
		arrives := w.s.Network.Latency
		w.add(at(late+arrives.Min+d.time(0, arrives.Max-arrives.Min+5*time.Millisecond)), script.Join{Nodes: who, Learner: learner})
		return
	}
	for range d.between(1, 2) {
		w.add(at(late+d.time(0, one(d, 10*time.Millisecond, 60*time.Millisecond))), one[script.Action](d,
			script.Join{Nodes: who}, script.FireTimeout{Nodes: who}, script.Transfer{To: who}, script.FireTimeout{Nodes: other}, script.Burst{Requests: 10}))
	}
}

// remove has a node leave. Who left by its name may join again.
func (w *world) remove(d dice) {
	if w.loss == 0 {
		return
	}
	w.loss--
	t := d.moment(w.s.Duration)
	if d.chance(50) {
		w.add(t, script.Remove{Nodes: one(d, script.Selector{Kind: script.SelFollower}, script.Selector{Kind: script.SelLeader})})
		return
	}
	who := named(d.between(1, w.s.Cluster.Nodes))
	w.add(t, script.Remove{Nodes: who})
	if d.chance(50) {
		w.add(d.after(t, w.s.Duration), script.Join{Nodes: who})
	}
}

// join has new nodes come, together or one after the other, as learners at first or for good.
func (w *world) join(d dice) {
	var who []script.Selector
	for i := range d.between(1, mostJoiners) {
		who = append(who, named(w.s.Cluster.Nodes+1+i))
	}
	if len(who) > 1 && d.chance(50) {
		w.add(d.moment(w.s.Duration), script.Join{Nodes: list(who...)})
		return
	}
	for _, n := range who {
		t := d.moment(w.s.Duration)
		learner := d.chance(30)
		w.add(t, script.Join{Nodes: n, Learner: learner})
		if learner && d.chance(50) {
			w.add(d.after(t, w.s.Duration), script.Join{Nodes: n})
		}
	}
}

// joins says whether any node is to join already.
func (w *world) joins() bool {
	return slices.ContainsFunc(w.s.Timeline, func(e script.Entry) bool { _, ok := e.Action.(script.Join); return ok })
}

// after draws a time not before the end of another.
func (d dice) after(t script.Trigger, end time.Duration) script.Trigger {
	return script.Trigger{Kind: script.At, From: d.time(max(t.From, t.To), end)}
}
