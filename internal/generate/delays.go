package generate

import (
	"slices"
	"time"

	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

// hold has messages wait: those of one link, of all from a node, or of all to it.
func (w *world) hold(d dice) {
	n := w.s.Cluster.Nodes
	if n < 2 {
		return
	}
	leader, followers := script.Selector{Kind: script.SelLeader}, script.Selector{Kind: script.SelFollowers}
	follower, all := script.Selector{Kind: script.SelFollower}, script.Selector{Kind: script.SelAll}
	a, b := w.pair(d)
	h := one(d,
		script.Hold{From: a, To: b}, script.Hold{From: leader, To: follower}, script.Hold{From: follower, To: leader},
		script.Hold{From: leader, To: followers}, script.Hold{From: followers, To: leader}, script.Hold{From: a, To: all},
		script.Hold{From: all, To: a})
	if d.chance(30) { // the others go on, and overtake them
		h.Messages = []string{one(d, kinds...).String()}
	}
	w.add(d.window(w.s.Duration, 1500*time.Millisecond), h)
}

// messageKinds returns every kind of message in order. The kinds that a variant has added come last.
func messageKinds() (all []raftdef.MessageKind) {
	for k := raftdef.MsgRequestVote; k.Valid(); k++ {
		all = append(all, k)
	}
	return all
}

// kinds lists the messages that [world.hold] delays alone: all but TimeoutNow, which [world.tooLate] delays during a
// transfer. Their order decides the scenarios of saved seeds.
var kinds = slices.Concat(replication, slices.DeleteFunc(messageKinds(), func(k raftdef.MessageKind) bool {
	return k == raftdef.MsgTimeoutNow || slices.Contains(replication, k)
}))

// withLateMessages may delay each added kind of message for much of a scenario, because no generator aims at them.
func withLateMessages(s *script.Scenario, seed uint64, added []raftdef.MessageKind) *script.Scenario {
	w := &world{seed: seed, kind: "late messages", s: s}
	for _, kind := range added {
		if d := w.roll(kind.String()); s.Cluster.Nodes > 1 && d.chance(30) {
			w.add(script.Trigger{Kind: script.During, To: d.time(s.Duration/4, s.Duration)},
				script.Hold{From: all, To: all, Messages: []string{kind.String()}})
			finish(s)
		}
	}
	return s
}

// tooLate has a successor hear that it is to stand for election once its leader has given that up and leads on, while nothing reaches
// that leader any more.
func (w *world) tooLate(d dice) {
	c := &w.s.Cluster
	leader, followers := script.Selector{Kind: script.SelLeader}, script.Selector{Kind: script.SelFollowers}
	begin := d.time(w.s.Duration/10, w.s.Duration/2)
	end := begin + c.ElectionTimeout.Max + d.time(c.Heartbeat, c.Heartbeat+c.ElectionTimeout.Max)
	if end >= w.s.Duration {
		return
	}
	w.add(script.Trigger{Kind: script.During, From: begin, To: end}, script.Hold{From: leader, To: all, Messages: []string{raftdef.MsgTimeoutNow.String()}})
	w.add(script.Trigger{Kind: script.At, From: begin}, script.Transfer{To: script.Selector{Kind: script.SelFollower}})
	cut := max(end-d.time(0, 5*time.Millisecond), begin)
	w.add(script.Trigger{Kind: script.During, From: cut, To: min(cut+d.time(50*time.Millisecond, 600*time.Millisecond), w.s.Duration)}, script.Cut{From: followers, To: leader})
}

// pair draws two nodes, of which there are at least two.
func (w *world) pair(d dice) (a, b script.Selector) {
	n := w.s.Cluster.Nodes
	first := d.between(1, n)
	return named(first), named((first+d.below(n-1))%n + 1)
}

// timers has timers fire late, or early, or either.
func (w *world) timers(d dice) {
	by := func() *script.DurationRange {
		v := one(d, span(0, 10*time.Millisecond), span(0, 50*time.Millisecond), span(20*time.Millisecond, 20*time.Millisecond),
			span(0, 300*time.Millisecond))
		return &v
	}
	var t script.SetTimers
	k := d.below(3)
	if k != 1 {
		t.Late = by()
	}
	if k != 0 {
		t.Early = by()
	}
	w.add(d.window(w.s.Duration, 2*time.Second), t, w.some(d))
}
