package generate

import (
	"slices"
	"strconv"
	"time"

	"raftsim/internal/generate/knobs"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// tour is a chain of labelled activities, written for the timeouts and the features of one subject.
type tour struct {
	*chain
	setup  *Setup
	fitter fitter
	// shortest is the minimum election timeout; the chain has the maximum.
	shortest, heartbeat time.Duration
	// activities counts those that have been added.
	activities int
	// aim, if not 0, replaces the random choice in [tour.expire].
	aim aim
	// favorites usually take the place of a random follower, whatever their roles are.
	favorites []script.Selector
}

// activity is one step of a tour. It may leave lingering faults, which the caller ends.
type activity struct {
	name string
	run  func(*tour)
	// applies, if not nil, reports whether the cluster and the subject allow the activity now.
	applies func(*tour) bool
}

// longestTime is the longest time that a scenario file can state.
const longestTime = 24 * time.Hour

// newTour configures a cluster, and anchors a chain at the time by which the subject has started.
func newTour(seed uint64, kind string, u Setup) *tour {
	w := begin(seed, kind)
	u.configure(w)
	t := tourOf(w, &u)
	t.fitter.fitCluster()
	if u.free("network") {
		t.fitter.fitNetwork()
	}
	w.loss = (w.s.Cluster.Nodes - 1) / 2
	caps := u.Subject.Capabilities()
	t.length = max(caps.Cluster.Warmup, caps.Cluster.FormedBy(w.s.Cluster.Nodes)) + t.startup()
	if caps.Has(capability.Founders) {
		t.length += 2 * t.election
	}
	t.anchor = t.newName()
	w.add(script.Trigger{Kind: script.At, From: t.length}, script.Await{Name: t.anchor, Nodes: all})
	return t
}

func tourOf(w *world, u *Setup) *tour {
	c := &w.s.Cluster
	t := &tour{
		chain: &chain{world: w, d: w.roll("chain"), election: c.ElectionTimeout.Max, roundTrip: roundTripOf(w.s)},
		setup: u, fitter: fitter{world: *w, under: u.Subject, faults: u.Faults},
		shortest: c.ElectionTimeout.Min, heartbeat: c.Heartbeat,
	}
	for _, e := range w.s.Timeline {
		if own, ok := e.Action.(script.SetTimeouts); ok && setsOwnTimeouts(e) && own.Election != nil {
			t.election = max(t.election, own.Election.Max)
		}
	}
	return t
}

// startup returns how long a node needs after a boot before its timers run.
func (t *tour) startup() time.Duration {
	if t.setup.Subject == nil {
		return 0
	}
	return t.setup.Subject.Timing.Startup
}

// end completes the scenario, without the actions that the subject or the selection of faults rules out.
func (t *tour) end() *script.Scenario {
	f, caps := &t.fitter, t.setup.Subject.Capabilities()
	t.limitTimes()
	f.addStorageFaults()
	if caps.Has(capability.OpaqueEvents) {
		f.guessHiddenEvents()
	}
	if t.setup.free("knobs") {
		t.s.Knobs = knobs.ForFuzz(caps.Knobs(), min(t.s.Cluster.Nodes, minServers), t.seed)
	}
	if caps.Has(capability.OpaqueDisk) {
		f.addAudit(true, 0)
	}
	return finish(t.s)
}

// limitTimes fits the timeline, and sets the duration so that the chain can reach its end.
func (t *tour) limitTimes() {
	t.fitter.keepsSettings = true
	t.fitter.fitTimeline()
	t.s.Duration = min(max(t.length+t.election/2, 100*time.Millisecond).Round(time.Millisecond), longestTime)
	for i := range t.s.Timeline {
		e := &t.s.Timeline[i].Trigger
		e.Delay, e.For = min(e.Delay, t.s.Duration), min(e.For, t.s.Duration)
	}
}

func (t *tour) allows(a activity) bool { return a.applies == nil || a.applies(t) }

// oneOf draws one of the activities that apply, or a restart if none does.
func (t *tour) oneOf(from []activity) activity {
	from = slices.DeleteFunc(slices.Clone(from), func(a activity) bool { return !t.allows(a) })
	if len(from) == 0 {
		return restart
	}
	return one(t.d, from...)
}

// perform adds an activity, and labels its actions.
func (t *tour) perform(a activity) {
	first := len(t.s.Timeline)
	a.run(t)
	t.activities++
	label := a.name + "-" + strconv.Itoa(t.activities)
	for i := first; i < len(t.s.Timeline); i++ {
		if !isAwait(t.s.Timeline[i]) {
			t.s.Timeline[i].Activity = label
		}
	}
}

// choose waits until a selector matches, and returns a selector for that one node.
func (t *tour) choose(node script.Selector) script.Selector {
	if node.Kind == script.SelFollower && len(t.favorites) > 0 && t.d.chance(70) {
		node = one(t.d, t.favorites...)
	}
	t.pick(node)
	return t.target()
}

// expect waits for an event that usually takes some time, and for at most three times as long. It returns the node.
func (t *tour) expect(event script.Event, nodes script.Selector, usual time.Duration) script.Selector {
	t.await(event, nodes, 3*usual)
	t.length -= usual
	return t.target()
}

// keep adds a fault that lasts until [tour.release].
func (t *tour) keep(a script.Action, on ...script.Selector) {
	const limit = 12 // election timeouts, in case the fault keeps the chain from continuing
	index := len(t.s.Timeline)
	t.doFor(limit*t.election, a, on...)
	if index < len(t.s.Timeline) {
		t.lingering = append(t.lingering, index)
	}
}

// release ends the lingering faults.
func (t *tour) release() {
	if len(t.lingering) > 0 {
		t.wait(time.Microsecond) // a fault that starts now has to start first
		t.pick(t.target())
		t.endLingering()
	}
}

// block delays or drops messages until [tour.release]. If the subject's messages have no names, it affects all kinds.
func (t *tour) block(from, to script.Selector, kinds ...raftdef.MessageKind) {
	var names []string
	for _, kind := range kinds {
		if t.setup.Subject.Has(subject.NamedRPCs) {
			names = append(names, kind.String())
		}
	}
	if t.d.chance(40) && !t.fitter.forbids(subject.FaultPartition) || t.fitter.forbids(subject.FaultDelay) {
		t.keep(script.Cut{From: from, To: to, Messages: names})
	} else {
		t.keep(script.Hold{From: from, To: to, Messages: names})
	}
}

// isolate blocks the links between some nodes and the others.
func (t *tour) isolate(nodes script.Selector) {
	t.block(nodes, others)
	t.block(others, nodes)
}

// remove takes a node away from the others until [tour.release], in any way.
func (t *tour) remove(node script.Selector) {
	if t.d.chance(35) && !t.fitter.forbids(subject.FaultCrash) {
		t.keep(script.Crash{Nodes: node})
	} else {
		t.isolate(node)
	}
}

// requests sends some requests within a time, and does not wait for them.
func (t *tour) requests(count int, within time.Duration) {
	if t.s.Clients.Count > 0 && t.setup.Subject.Capabilities().Has(capability.Writes) {
		t.do(script.Burst{Requests: count, Within: within})
	}
}

// reboot crashes nodes, and continues when they start again.
func (t *tour) reboot(nodes script.Selector, downtime time.Duration) {
	t.doFor(downtime, script.Crash{Nodes: nodes})
	t.wait(downtime + t.startup())
}

func (t *tour) hasPeers() bool { return t.s.Cluster.Nodes > 1 }

// survivesLoss reports whether the cluster has a quorum without one node.
func (t *tour) survivesLoss() bool { return t.s.Cluster.Nodes > 2 }

func (t *tour) canTransfer() bool { return t.hasPeers() && t.fitter.supports(script.Transfer{}) }

func (t *tour) canJoin() bool {
	return t.hasPeers() && t.setup.Subject.Capabilities().Cluster.Size == 0 &&
		names(t.s) < min(t.s.Cluster.Nodes+mostJoiners, mostNames) && t.fitter.supports(script.Join{Nodes: t.newcomer()})
}

// mostNames is the highest node number that a scenario may have.
const mostNames = 99

// canRemove excludes a cluster with options of its own for some nodes, which a removed node might disrupt.
func (t *tour) canRemove() bool {
	return t.loss > 0 && t.fitter.supports(script.Remove{}) &&
		!slices.ContainsFunc(t.s.Timeline, func(e script.Entry) bool { return e.ConfiguresFirstBoot() })
}
