// Package driver controls a cluster after its scenario's timeline has ended: it waits, injects faults, makes requests
// and elects leaders.
//
// A test is straight-line code that injects a fault, runs the simulation until some message appears, and goes on from
// there. A [Driver] only does what Raft has to survive, so a correct cluster passes whatever the test achieves. The
// usual checks find the violations.
package driver

import (
	"cmp"
	"slices"
	"time"

	"raftsim/internal/engine/await"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/observe"
	"raftsim/internal/engine/timeline"
	"raftsim/internal/engine/trace"
	"raftsim/internal/engine/workload"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/internal/util/quorums"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

// Patience bounds a wait for something that a correct cluster does within a few elections, in election timeouts.
const Patience = 12

// Driver controls a cluster. Once the run is over, its waits fail and its faults do nothing, so a test need not check.
type Driver struct {
	Env
	world   *sim.World
	watch   *observe.Watch
	cluster *script.Cluster
	trace   *trace.Trace
	// group is nil unless a secondary Raft group is under test.
	group *secondary
	// clients is nil if the subject has no client.
	clients *workload.KeyValue
	without []string
	over    bool

	members membership

	holds []*Hold
	// partition is the hold that keeps the groups of the latest split apart, or nil.
	partition *Hold
	// ownWrites is nil unless the subject's own entries stand in for writes.
	ownWrites *ownWrites
	// unsettled is set once the cluster has failed to settle, after which no trial is repeated.
	unsettled bool
	loop      snapshotLoop
	// nextKey is the key of the next write. Writes take the keys in turn, so that a read shows a loss.
	nextKey int

	// readUnchecked is set if the latest read of the contested key was allowed to be stale.
	readUnchecked bool
	suppressed    int
	// shortfall is the first reason why a step has not reached its goal, and the latest advice.
	shortfall capability.Gap
}

// New returns a driver that traces the run's messages until it is closed. without lists the faults that it must
// not inject.
func New(env Env, without []string) *Driver {
	return With(trace.Attach(env.Play.World, env.Play.Watch), env, without)
}

// With is like [New], but uses an existing trace.
func With(t *trace.Trace, env Env, without []string) *Driver {
	p := env.Play
	d := &Driver{Env: env, world: p.World, watch: p.Watch, cluster: &p.Scenario.Cluster, without: without, trace: t}
	d.clients, _ = p.Workload().(*workload.KeyValue)
	return d
}

// Close stops the trace.
func (d *Driver) Close() { d.trace.Detach() }

// AwaitBoots boots the nodes of a cluster that has yet to form, and starts a new trace. A server's messages can be
// decoded only from then on.
func (d *Driver) AwaitBoots() {
	d.Close()
	d.Wait(0)
	d.trace = trace.Attach(d.world, d.watch)
}

// World returns the simulation.
func (d *Driver) World() *sim.World { return d.world }

// Watch returns the observer of the nodes.
func (d *Driver) Watch() *observe.Watch { return d.watch }

// Cluster returns the scenario's settings.
func (d *Driver) Cluster() *script.Cluster { return d.cluster }

// Trace returns the messages since the driver was created.
func (d *Driver) Trace() *trace.Trace { return d.trace }

// Clients returns the clients, or nil if the subject has none.
func (d *Driver) Clients() *workload.KeyValue { return d.clients }

// Over reports whether the run has ended.
func (d *Driver) Over() bool { return d.over }

// Unsettled reports whether the cluster has failed to settle, after which no trial is repeated.
func (d *Driver) Unsettled() bool { return d.unsettled }

// SetUnsettled records that the cluster cannot settle, or that it has after all.
func (d *Driver) SetUnsettled(unsettled bool) { d.unsettled = unsettled }

// CutShort reports whether a snapshot loop has ended a wait early. Silence proves nothing after that.
func (d *Driver) CutShort() bool { return d.loop.endedWait }

// CheckProgress runs that check of the [Env], and reports whether the run continues. So do the next two methods.
func (d *Driver) CheckProgress() bool { return d.check(d.Env.CheckProgress) }

// CheckIdleProgress checks for progress without a client.
func (d *Driver) CheckIdleProgress() bool { return d.check(d.Env.CheckIdleProgress) }

// CheckHistory checks the answers that the clients have got so far.
func (d *Driver) CheckHistory() bool { return d.check(d.Env.CheckHistory) }

func (d *Driver) check(passes func() bool) bool {
	d.over = d.over || !passes()
	return !d.over
}

// UpdateHabits gives the trace the facts about the cluster on which situations depend.
func (d *Driver) UpdateHabits() {
	d.trace.Habits = trace.Habits{
		Voters: len(d.Voters()), Timeout: d.cluster.ElectionTimeout, Heartbeat: d.cluster.Heartbeat,
		PreVotes: d.PreVotes(), CheckQuorum: d.cluster.CheckQuorum || d.trace.IgnoredCandidate(d.Moment()),
		ReportsCommit: d.watch.Capabilities().Has(capability.Indexes), Quorums: d.Quorums(),
	}
}

func (d *Driver) Allows(f subject.Fault) bool { return Allowed(d.Subject, d.without, f) }

// ReadsMessages reports whether the trace receives the nodes' messages.
func (d *Driver) ReadsMessages() bool {
	caps := d.watch.Capabilities()
	return caps.Has(capability.WireElections) || caps.Has(capability.RPCs) && d.watch.Meaningful()
}

func (d *Driver) Note(format string, args ...any) {
	if !d.over {
		d.watch.Note(format, args...)
	}
}

// Missed records the first reason why a situation did not arise.
func (d *Driver) Missed(reason string) { d.shortfall.Reason = cmp.Or(d.shortfall.Reason, reason) }

// Advise records a change by which the user can avoid that.
func (d *Driver) Advise(remedy string) { d.shortfall.Remedy = remedy }

// Shortfall returns what [Driver.Missed] and [Driver.Advise] have recorded.
func (d *Driver) Shortfall() capability.Gap { return d.shortfall }

func (d *Driver) Timeouts(n int) time.Duration {
	return time.Duration(n) * max(d.cluster.ElectionTimeout.Max, observe.LongestDeclared(d.watch))
}

// Moment is long enough for a node to handle a request and for its reply to arrive.
func (d *Driver) Moment() time.Duration {
	return 4*d.Play.Scenario.Network.Latency.Max + 10*timeline.LongestSync(d.Play) + d.Play.Slowness()
}

// Heartbeats is long enough for n heartbeats and the last one's reply.
func (d *Driver) Heartbeats(n int) time.Duration {
	return time.Duration(n)*d.cluster.Heartbeat + d.Moment()
}

// BootTime bounds how long a node takes from a restart until it takes part.
func (d *Driver) BootTime() time.Duration {
	return d.Subject.Capabilities().Startup + d.Moment()
}

func (d *Driver) Wait(limit time.Duration) {
	d.over = d.over || !d.RunUntil(d.world.Now()+limit)
}

// Until runs the simulation up to the first instant at which a condition holds. It reports false if the time limit has
// passed, a follower is in a snapshot loop, or the run is over.
func (d *Driver) Until(limit time.Duration, holds func() bool) bool {
	if d.over {
		return false
	}
	met, before := false, d.reinstalls()
	outcome := await.Until(d.world, d.RunUntil, d.world.Now()+limit, await.EveryEvent, func() bool {
		met = holds()
		return d.loop.endless(before, d.reinstalls(), d.world.Now(), d.Timeouts(1)) || met
	})
	d.over = d.over || outcome == await.Ended
	if outcome == await.Met && !met {
		d.unsettled, d.loop.endedWait = true, true
		d.Missed(snapshotLoops)
	}
	return outcome == await.Met && met
}

// Await returns the first matching event from a mark on, waiting for it if necessary. It returns nil if there is none.
func (d *Driver) Await(from trace.Mark, limit time.Duration, match func(*trace.Event) bool) (found *trace.Event) {
	d.Until(limit, func() bool {
		for ; found == nil && from < d.trace.Mark(); from++ {
			if e := d.trace.Events(from)[0]; match(e) {
				found = e
			}
		}
		return found != nil
	})
	return found
}

// Voters returns the voters in order.
func (d *Driver) Voters() (ids []raftdef.NodeID) {
	for _, n := range d.watch.Nodes() {
		if d.watch.Members.Voter(n.ID) && (d.group == nil || slices.Contains(d.group.Voters, n.ID)) {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// Running returns the voters that are up, and whose files are intact.
func (d *Driver) Running() []raftdef.NodeID {
	return slices.DeleteFunc(d.Voters(), func(id raftdef.NodeID) bool { return !d.world.Up(id) || d.world.Damaged(id) })
}

// Majority returns the number of voters that can both elect and commit. A variant may need more than a majority.
func (d *Driver) Majority() int { return d.Quorums().Progress(len(d.Voters())) }

// Votes returns the size of an election quorum.
func (d *Driver) Votes() int { return d.Quorums().Elect(len(d.Voters())) }

// Copies returns the size of a commit quorum.
func (d *Driver) Copies() int { return d.Quorums().Commit(len(d.Voters())) }

// Confirmations returns the number of voters that can confirm a leader.
func (d *Driver) Confirmations() int { return d.Quorums().Confirm(len(d.Voters())) }

// Quorums returns the quorum sizes for any number of voters.
func (d *Driver) Quorums() *quorums.Table { return observe.Quorums(d.watch) }

// Others returns the voters except some, starting at one that the seed picks.
func (d *Driver) Others(except ...raftdef.NodeID) []raftdef.NodeID {
	ids := nodeset.Without(d.Voters(), except...)
	if len(ids) == 0 {
		return nil
	}
	first := d.world.Draw("provoked node", uint64(len(ids)))
	return d.byRole(slices.Concat(ids[first:], ids[:first]))
}
