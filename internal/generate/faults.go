package generate

import (
	"time"

	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

// fault is a class of faults: in how many worlds of a hundred it is on, and how often at most it happens in one.
type fault struct {
	name  string
	share int
	most  int
	add   func(*world, dice)
}

var faults = []fault{
	{"crash", 50, 5, (*world).crash},
	{"crash again", 15, 3, (*world).crashAgain},
	{"stay down", 25, 2, (*world).stayDown},
	{"pause", 30, 4, (*world).pause},
	{"partition", 40, 4, (*world).partition},
	{"cut", 35, 4, (*world).cut},
	{"slow links", 30, 3, (*world).slowLinks},
	{"short timeouts", 25, 2, (*world).timeouts},
	{"early timeouts", 40, 6, (*world).timeout},
	{"clock", 25, 3, (*world).clock},
	{"transfer", 25, 4, (*world).transfer},
	{"snapshot", 20, 4, (*world).snapshot},
	{"burst", 30, 3, (*world).burst},
	{"slow disk", 20, 3, (*world).slowDisk},
	{"full disk", 15, 2, (*world).fullDisk},
	{"failing sync", 15, 2, (*world).failingSync},
	{"unsynced", 25, 3, (*world).unsynced},
	{"hold", 30, 4, (*world).hold},
	{"timers", 20, 3, (*world).timers},
	{"any order", 20, 2, (*world).anyOrder},
	{"crashing disk", 7, 3, (*world).crashingDisk},
	{"slow apply", 8, 2, (*world).slowApply},
	{"long tail", 5, 2, (*world).longTail},
	{"distant region", 5, 1, (*world).distantRegion},
	{"meeting", 0, 0, (*world).meetAny}, // for worlds that are mutated: where they are drawn, meet sees to it
}

// somebody draws a single node.
func (w *world) somebody(d dice) script.Selector {
	n := w.s.Cluster.Nodes
	if n == 1 {
		return named(1)
	}
	kind := one(d, script.SelNode, script.SelLeader, script.SelFollower, script.SelLeader, script.SelCandidate)
	if kind == script.SelNode {
		return named(d.between(1, n))
	}
	return script.Selector{Kind: kind}
}

// some draws one node or several, all of them at the worst.
func (w *world) some(d dice) script.Selector {
	n := w.s.Cluster.Nodes
	switch {
	case n == 1:
		return named(1)
	case n < 3 || d.chance(50):
		return w.somebody(d)
	}
	return one(d,
		script.Selector{Kind: script.SelRandom, Count: d.between(1, n)}, script.Selector{Kind: script.SelMinority},
		script.Selector{Kind: script.SelFollowers}, script.Selector{Kind: script.SelMajority}, script.Selector{Kind: script.SelAll})
}

func named(number int) script.Selector {
	return script.Selector{Kind: script.SelNode, Node: raftdef.NodeID(number)}
}

func list(of ...script.Selector) script.Selector {
	return script.Selector{Kind: script.SelList, List: of}
}

func (w *world) crash(d dice) {
	w.add(d.window(w.s.Duration, 2*time.Second), script.Crash{Nodes: w.some(d)})
}

// crashAgain crashes who has just come back, or is about to. Disks may be slow meanwhile, so that most crashes find something unfinished.
func (w *world) crashAgain(d dice) {
	who, t := w.some(d), d.window(w.s.Duration, time.Second)
	if d.chance(60) {
		sync := one(d, span(5*time.Millisecond, 20*time.Millisecond), span(time.Millisecond, 60*time.Millisecond))
		slow := script.Trigger{Kind: script.During, From: max(t.From-200*time.Millisecond, 0), To: min(t.To+time.Second, w.s.Duration)}
		w.add(slow, script.SetDisk{Sync: &sync}, script.Selector{Kind: script.SelAll})
	}
	for range d.between(2, 4) {
		if t.To >= w.s.Duration {
			return
		}
		w.add(t, script.Crash{Nodes: who})
		t.From = min(t.To+d.time(0, 30*time.Millisecond), w.s.Duration-time.Millisecond)
		t.To = min(t.From+d.time(time.Millisecond, 200*time.Millisecond), w.s.Duration)
	}
}

// stayDown crashes one node for good, or, when no more may be lost, until all are restarted. That one goes by its name: a
// crash that waits for somebody could come after the restart.
func (w *world) stayDown(d dice) {
	t := d.moment(w.s.Duration)
	if w.loss > 0 && d.chance(50) {
		w.loss--
		w.add(t, script.Crash{Nodes: w.somebody(d)})
		return
	}
	w.add(t, script.Crash{Nodes: named(d.between(1, w.s.Cluster.Nodes))})
	t.From = d.time(t.From, w.s.Duration)
	w.add(t, script.Restart{Nodes: script.Selector{Kind: script.SelAll}})
}

func (w *world) pause(d dice) {
	w.add(d.window(w.s.Duration, 1500*time.Millisecond), script.Pause{Nodes: w.some(d)})
}

func (w *world) partition(d dice) {
	n := w.s.Cluster.Nodes
	if n < 2 {
		return
	}
	rest := script.Selector{Kind: script.SelRest}
	groups := []script.Selector{list(w.somebody(d)), rest}
	switch k := d.below(5); {
	case k == 1 && n >= 3:
		groups = []script.Selector{{Kind: script.SelMinority}, rest}
	case k == 2 && n >= 3:
		groups = []script.Selector{list(script.Selector{Kind: script.SelLeader}, script.Selector{Kind: script.SelFollower}), rest}
	case k == 3 && n >= 3:
		groups = []script.Selector{{Kind: script.SelRandom, Count: d.between(1, n-1)}, rest}
	case k == 4: // everybody alone
		groups = nil
		for i := range n {
			groups = append(groups, named(i+1))
		}
	}
	w.add(d.window(w.s.Duration, 2*time.Second), script.Partition{Groups: groups})
}

// cut cuts links one way: from one node or to it, to one other or all.
func (w *world) cut(d dice) {
	n := w.s.Cluster.Nodes
	if n < 2 {
		return
	}
	leader, followers := script.Selector{Kind: script.SelLeader}, script.Selector{Kind: script.SelFollowers}
	follower := script.Selector{Kind: script.SelFollower}
	a, b := w.pair(d)
	c := one(d,
		script.Cut{From: a, To: b}, script.Cut{From: leader, To: follower}, script.Cut{From: follower, To: leader},
		script.Cut{From: leader, To: followers}, script.Cut{From: followers, To: leader},
		script.Cut{From: a, To: script.Selector{Kind: script.SelRest}})
	w.add(d.window(w.s.Duration, 2*time.Second), c)
}

// slowLinks has links lose, repeat, overtake and be slow, for a while.
func (w *world) slowLinks(d dice) {
	var c script.NetworkChange
	if d.chance(50) {
		v := one(d, span(1*time.Millisecond, 40*time.Millisecond), span(20*time.Microsecond, 200*time.Microsecond),
			span(50*time.Millisecond, 100*time.Millisecond), span(time.Millisecond, 400*time.Millisecond))
		c.Latency = &v
	}
	for _, to := range []**script.PPM{&c.Loss, &c.Duplicate, &c.Reorder} {
		if d.chance(40) {
			v := percent(one(d, 5, 20, 50, 90))
			*to = &v
		}
	}
	if c == (script.NetworkChange{}) {
		v := percent(10)
		c.Loss = &v
	}
	on := script.Selector{Kind: script.SelAll}
	if d.chance(50) {
		on = w.somebody(d)
	}
	w.add(d.window(w.s.Duration, 2*time.Second), script.SetNetwork{Change: c}, on)
}

// timeouts has nodes time out sooner than messages travel.
func (w *world) timeouts(d dice) {
	v := one(d, span(50*time.Millisecond, 100*time.Millisecond), span(20*time.Millisecond, 40*time.Millisecond),
		span(5*time.Millisecond, 20*time.Millisecond))
	on := script.Selector{Kind: script.SelAll}
	if d.chance(50) {
		on = w.somebody(d)
	}
	w.add(d.window(w.s.Duration, time.Second), script.SetTimeouts{Election: &v}, on)
}

// timeout has election timers fire now.
func (w *world) timeout(d dice) {
	w.add(d.moment(w.s.Duration), script.FireTimeout{Nodes: w.some(d)})
}

// farBack is further than a cluster has time to get on in once its faults have ended: who waits for a clock to catch up is found out.
const farBack = 3 * time.Minute

// clock has clocks run fast or slow, or jump. Where reads are by lease, clocks keep to the bound that leases count with.
func (w *world) clock(d dice) {
	who := w.some(d)
	if c := &w.s.Cluster; c.Reads == script.ReadsLease {
		if c.Nodes > 1 && d.chance(30) {
			// Who follows and goes back in time keeps its promise for longer, and no leader counts on less.
			w.add(d.moment(w.s.Duration), script.SetClock{Jump: -one(d, 500*time.Millisecond, 3*time.Second, farBack)}, script.Selector{Kind: script.SelFollowers})
			return
		}
		drift := int64(d.below(int(c.ClockDrift) + 1))
		if d.chance(50) {
			drift = -drift
		}
		w.add(d.window(w.s.Duration, w.s.Duration), script.SetClock{Drift: &drift}, who)
		return
	}
	if d.chance(50) {
		jump := d.time(time.Millisecond, one(d, 50*time.Millisecond, 500*time.Millisecond, 3*time.Second, farBack))
		if d.chance(50) {
			jump = -jump
		}
		w.add(d.moment(w.s.Duration), script.SetClock{Jump: jump}, who)
		return
	}
	drift := int64(percent(one(d, 1, 5, 20, 50)))
	if d.chance(50) {
		drift = -drift
	}
	w.add(d.window(w.s.Duration, 2*time.Second), script.SetClock{Drift: &drift}, who)
}

// clocksApart has clocks begin at times of their own, as those of real machines do: how they go on is what counts, and not what they show.
func (w *world) clocksApart(d dice) {
	for n := range w.s.Cluster.Nodes {
		if d.chance(50) {
			w.add(script.Trigger{Kind: script.At}, script.SetClock{Jump: one(d, time.Hour, time.Second, 24*time.Hour)}, named(n+1))
		}
	}
	// Leases count with clocks that part as fast as they may.
	if w.s.Cluster.Reads == script.ReadsLease && d.chance(50) {
		for n := range w.s.Cluster.Nodes {
			drift := int64(w.s.Cluster.ClockDrift) * int64(one(d, -1, 1))
			w.add(script.Trigger{Kind: script.During, To: w.s.Duration}, script.SetClock{Drift: &drift}, named(n+1))
		}
	}
}

// leaseEnds has the leader no more hear from the others while clients go on reading there, with clocks as slow or as fast as leases count with:
// what it may still answer ends by its own clock before anybody else can be elected, and not a moment later.
func (w *world) leaseEnds(d dice) {
	c, end := &w.s.Cluster, w.s.Duration
	if d.chance(50) {
		c.ClockDrift = percent(30)
	}
	drift := -int64(c.ClockDrift)
	if d.chance(30) {
		drift = -drift
	}
	w.add(script.Trigger{Kind: script.During, To: end}, script.SetClock{Drift: &drift}, one(d, all, script.Selector{Kind: script.SelMajority}, named(d.between(1, c.Nodes))))
	leader, followers := script.Selector{Kind: script.SelLeader}, script.Selector{Kind: script.SelFollowers}
	for range d.between(1, 3) {
		from := d.time(end/5, end-end/10)
		t := script.Trigger{Kind: script.During, From: from, To: min(from+d.time(c.Lease, 4*c.Lease), end)}
		w.add(t, one[script.Action](d, script.Cut{From: followers, To: leader},
			script.Partition{Groups: []script.Selector{list(leader), {Kind: script.SelRest}}}, script.Pause{Nodes: followers}, script.Hold{From: followers, To: leader}))
		if ends := from + c.Lease; ends < end {
			w.add(script.Trigger{Kind: script.At, From: from}, script.Burst{Requests: one(d, 20, 40), Within: c.Lease})
		}
	}
}

func (w *world) transfer(d dice) {
	n := w.s.Cluster.Nodes
	if n < 2 {
		return
	}
	to := script.Selector{Kind: script.SelFollower}
	if d.chance(30) {
		to = named(d.between(1, n))
	}
	w.add(d.moment(w.s.Duration), script.Transfer{To: to})
}

func (w *world) snapshot(d dice) {
	w.add(d.moment(w.s.Duration), script.Snapshot{Nodes: w.some(d)})
}

func (w *world) burst(d dice) {
	b := script.Burst{Requests: one(d, 10, 20, 40), Within: one(d, 0, 50*time.Millisecond, 300*time.Millisecond)}
	t := d.moment(w.s.Duration)
	if b.Within > w.s.Duration-t.From {
		b.Within = 0
	}
	w.add(t, b)
}
