package provoke

import (
	"cmp"
	"slices"
	"time"

	"raftsim/internal/engine/await"
	"raftsim/internal/engine/observe"
	"raftsim/internal/engine/timeline"
	"raftsim/internal/engine/workload"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/raft"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

// patience bounds a wait for something that a correct cluster does within a few elections, in election timeouts.
const patience = 12

// driver controls a cluster. Once the run is over, its waits fail and its faults do nothing, so a test need not check.
type driver struct {
	Env
	world   *sim.World
	watch   *observe.Watch
	cluster *script.Cluster
	trace   *trace
	// group is nil unless a secondary Raft group is under test.
	group *secondary
	// clients is nil if the subject has no client.
	clients *workload.KeyValue
	without []string
	over    bool

	members membership

	holds []*hold
	// partition is the hold that keeps the groups of the latest split apart, or nil.
	partition *hold
	// ownWrites is nil unless the subject's own entries stand in for writes.
	ownWrites *ownWrites
	// unsettled is set once the cluster has failed to settle, after which no trial is repeated.
	unsettled bool
	loop      snapshotLoop
	// nextKey is the key of the next write. Writes take the keys in turn, so that a read shows a loss.
	nextKey int

	// readUnchecked is set if the latest read of the contested key was allowed to be stale.
	readUnchecked bool
	// shortfall is the first reason why a step has not reached its goal, and the latest advice.
	shortfall capability.Gap
}

// newDriver returns a driver that traces the run's messages until it is closed. without lists the faults that it must
// not inject.
func newDriver(env Env, without []string) *driver {
	return driverWith(attach(env.Play.World, env.Play.Watch), env, without)
}

// driverWith is like [newDriver], but uses an existing trace.
func driverWith(t *trace, env Env, without []string) *driver {
	p := env.Play
	d := &driver{Env: env, world: p.World, watch: p.Watch, cluster: &p.Scenario.Cluster, without: without, trace: t}
	d.clients, _ = p.Workload().(*workload.KeyValue)
	return d
}

// Close stops the trace.
func (d *driver) Close() { d.trace.Detach() }

// AwaitBoots boots the nodes of a cluster that has yet to form, and starts a new trace. A server's messages can be
// decoded only from then on.
func (d *driver) AwaitBoots() {
	d.Close()
	d.wait(0)
	d.trace = attach(d.world, d.watch)
}

// World returns the simulation.
func (d *driver) World() *sim.World { return d.world }

// Watch returns the observer of the nodes.
func (d *driver) Watch() *observe.Watch { return d.watch }

// Cluster returns the scenario's settings.
func (d *driver) Cluster() *script.Cluster { return d.cluster }

// Trace returns the messages since the driver was created.
func (d *driver) Trace() *trace { return d.trace }

// Clients returns the clients, or nil if the subject has none.
func (d *driver) Clients() *workload.KeyValue { return d.clients }

// Over reports whether the run has ended.
func (d *driver) Over() bool { return d.over }

// Unsettled reports whether the cluster has failed to settle, after which no trial is repeated.
func (d *driver) Unsettled() bool { return d.unsettled }

// SetUnsettled records that the cluster cannot settle, or that it has after all.
func (d *driver) SetUnsettled(unsettled bool) { d.unsettled = unsettled }

// CutShort reports whether a snapshot loop has ended a wait early. Silence proves nothing after that.
func (d *driver) CutShort() bool { return d.loop.endedWait }

// CheckProgress runs that check of the [Env], and reports whether the run continues. So do the next two methods.
func (d *driver) CheckProgress() bool { return d.check(d.Env.CheckProgress) }

// CheckIdleProgress checks for progress without a client.
func (d *driver) CheckIdleProgress() bool { return d.check(d.Env.CheckIdleProgress) }

// CheckHistory checks the answers that the clients have got so far.
func (d *driver) CheckHistory() bool { return d.check(d.Env.CheckHistory) }

func (d *driver) check(passes func() bool) bool {
	d.over = d.over || !passes()
	return !d.over
}

// updateHabits gives the trace the facts about the cluster on which situations depend.
func (d *driver) updateHabits() {
	d.trace.habits = habits{
		voters: len(d.voters()), timeout: d.cluster.ElectionTimeout, heartbeat: d.cluster.Heartbeat,
		preVotes: d.preVotes(), checkQuorum: d.cluster.CheckQuorum || d.trace.ignoredCandidate(d.moment()),
		reportsCommit: d.watch.Capabilities().Has(capability.Indexes),
	}
}

func (d *driver) allows(f subject.Fault) bool { return allowed(d.Subject, d.without, f) }

// readsMessages reports whether the trace receives the nodes' messages.
func (d *driver) readsMessages() bool {
	caps := d.watch.Capabilities()
	return caps.Has(capability.WireElections) || caps.Has(capability.RPCs) && d.watch.Meaningful()
}

func (d *driver) note(format string, args ...any) {
	if !d.over {
		d.watch.Note(format, args...)
	}
}

// missed records the first reason why a situation did not arise.
func (d *driver) missed(reason string) { d.shortfall.Reason = cmp.Or(d.shortfall.Reason, reason) }

// Advise records a change by which the user can avoid that.
func (d *driver) Advise(remedy string) { d.shortfall.Remedy = remedy }

// Shortfall returns what [driver.missed] and [driver.Advise] have recorded.
func (d *driver) Shortfall() capability.Gap { return d.shortfall }

func (d *driver) timeouts(n int) time.Duration {
	return time.Duration(n) * d.cluster.ElectionTimeout.Max
}

// moment is long enough for a node to handle a request and for its reply to arrive.
func (d *driver) moment() time.Duration {
	return 4*d.Play.Scenario.Network.Latency.Max + 10*timeline.SyncMax
}

// heartbeats is long enough for n heartbeats and the last one's reply.
func (d *driver) heartbeats(n int) time.Duration {
	return time.Duration(n)*d.cluster.Heartbeat + d.moment()
}

// bootTime bounds how long a node takes from a restart until it takes part.
func (d *driver) bootTime() time.Duration {
	return d.Subject.Capabilities().Startup + d.moment()
}

func (d *driver) wait(limit time.Duration) {
	d.over = d.over || !d.RunUntil(d.world.Now()+limit)
}

// until runs the simulation up to the first instant at which a condition holds. It reports false if the time limit has
// passed, a follower is in a snapshot loop, or the run is over.
func (d *driver) until(limit time.Duration, holds func() bool) bool {
	if d.over {
		return false
	}
	met, before := false, d.reinstalls()
	outcome := await.Until(d.world, d.RunUntil, d.world.Now()+limit, await.EveryEvent, func() bool {
		met = holds()
		return d.loop.endless(before, d.reinstalls(), d.world.Now(), d.timeouts(1)) || met
	})
	d.over = d.over || outcome == await.Ended
	if outcome == await.Met && !met {
		d.unsettled, d.loop.endedWait = true, true
		d.missed(snapshotLoops)
	}
	return outcome == await.Met && met
}

// await returns the first matching event from a mark on, waiting for it if necessary. It returns nil if there is none.
func (d *driver) await(from mark, limit time.Duration, match func(*event) bool) (found *event) {
	d.until(limit, func() bool {
		for ; found == nil && from < d.trace.mark(); from++ {
			if e := d.trace.Events(from)[0]; match(e) {
				found = e
			}
		}
		return found != nil
	})
	return found
}

// voters returns the voters in order.
func (d *driver) voters() (ids []raft.NodeID) {
	for _, n := range d.watch.Nodes() {
		if d.watch.Members.Voter(n.ID) && (d.group == nil || slices.Contains(d.group.Voters, n.ID)) {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// running returns the voters that are up, and whose files are intact.
func (d *driver) running() []raft.NodeID {
	return slices.DeleteFunc(d.voters(), func(id raft.NodeID) bool { return !d.world.Up(id) || d.world.Damaged(id) })
}

func (d *driver) majority() int { return len(d.voters())/2 + 1 }

// others returns the voters except some, starting at one that the seed picks.
func (d *driver) others(except ...raft.NodeID) []raft.NodeID {
	ids := without(d.voters(), except...)
	if len(ids) == 0 {
		return nil
	}
	first := d.world.Draw("provoked node", uint64(len(ids)))
	return slices.Concat(ids[first:], ids[:first])
}
