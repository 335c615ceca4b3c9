package provoke

import (
	"slices"
	"time"

	"raftsim/internal/engine/await"
	"raftsim/internal/engine/observe"
	"raftsim/internal/engine/timeline"
	"raftsim/internal/engine/workload"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/rule"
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
	// grantsEarly is set once a follower has been seen to grant a pre-vote while it had a leader.
	grantsEarly bool
	// unsettled is set once the cluster has failed to settle, after which no trial is repeated.
	unsettled bool
	loop      snapshotLoop
	// nextKey is the key of the next write. Writes take the keys in turn, so that a read shows a loss.
	nextKey int

	// controls has the controls of the rule under test, and blind the latest reason why each has not fired.
	controls map[string]control
	blind    map[string]string
	// noticed is the outcome of a control during [sawTested].
	noticed bool
	// readUnchecked is set if the latest read of the contested key was allowed to be stale.
	readUnchecked bool

	evidence rule.Evidence
}

func newDriver(env Env, without []string) *driver {
	p := env.Play
	d := &driver{Env: env, world: p.World, watch: p.Watch, cluster: &p.Scenario.Cluster, without: without}
	d.clients, _ = p.Workload().(*workload.KeyValue)
	d.trace = attach(p.World, p.Watch)
	return d
}

func allowed(under *subject.Subject, without []string, f subject.Fault) bool {
	return under.Survives(f) && !slices.Contains(without, string(f))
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
func (d *driver) missed(reason string) {
	if d.evidence.Reason == "" {
		d.evidence.Reason = reason
	}
}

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
			if e := d.trace.events[from]; match(e) {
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

func without(ids []raft.NodeID, except ...raft.NodeID) []raft.NodeID {
	return slices.DeleteFunc(slices.Clone(ids), func(id raft.NodeID) bool { return slices.Contains(except, id) })
}

func with(ids []raft.NodeID, more ...raft.NodeID) []raft.NodeID { return slices.Concat(ids, more) }

func just(id raft.NodeID) []raft.NodeID { return []raft.NodeID{id} }
