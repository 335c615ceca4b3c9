package server

import (
	"context"
	"time"

	"raftsim/internal/engine/workload"
	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/model/capability"
	"raftsim/internal/wire"
	"raftsim/raft"
	"raftsim/raft/kv"
	"raftsim/raft/replica"
	"raftsim/sim"
)

const (
	// startupPoll is how often a trial looks at a cluster that is starting, and measurePoll at one that is running.
	startupPoll = 200 * time.Millisecond
	measurePoll = 10 * time.Millisecond
)

// driver runs the simulation of the trials that precede all scenarios: the survey of a compose project, and the phases
// of the start-up check. It boots the nodes, advances time, observes the messages and words the errors.
type driver struct {
	*server
	ctx context.Context
	listener
	watchdog
	// phase names the current step for the progress line and for errors.
	phase string
	// trial sends each operation of the client once.
	trial *workload.Trial
	// heartbeat is the leader's interval, or 0 if it is unknown.
	heartbeat time.Duration
	// exchanges holds the requests that have been answered.
	exchanges []*exchange
	cluster   *cluster
	log       startupLog
	// options are those of the next boot. booted, if set, is called for each boot.
	options replica.Options
	booted  func(*node)
}

// newDriver returns a driver whose nodes boot as soon as time advances. The caller must close it.
func newDriver(ctx context.Context, s *server) *driver {
	d := &driver{server: s, ctx: ctx, watchdog: watchdog{starting: true, shapes: map[lineShape]*repeatedLine{}}}
	latency := sim.Range{Min: 200 * time.Microsecond, Max: time.Millisecond}
	link := sim.Link{Latency: latency}
	d.world = sim.New(sim.Config{
		Seed: 1, Link: link, ClientLink: link, Disk: sim.Disk{SyncLatency: latency},
		Hooks: sim.Hooks{Log: func(id raft.NodeID, line string) {
			d.log.add(d.world.Now(), line)
			d.noteLine(id, line)
		}},
	})
	d.stopwatch.nodes = raft.NodeID(d.StartupNodes())
	d.listen()
	d.options = replica.Options{
		Timeouts: raft.Timeouts{ElectionMin: time.Second / 2, ElectionMax: time.Second, Heartbeat: time.Second / 10},
	}
	for range d.StartupNodes() {
		d.options.Voters = append(d.options.Voters, d.world.AddNode(d.bootTrialNode))
	}
	d.trial = d.startTrial(d.found.Operations)
	return d
}

func (d *driver) close() {
	d.world.Close()
	d.setPhase("")
}

func (d *driver) setPhase(name string) {
	d.phase = name
	d.programs.Meter.SetPhase(name)
}

func (d *driver) bootTrialNode(id raft.NodeID, env sim.Env) (sim.Process, error) {
	n, err := d.bootNode(id, env, d.options, func(int) (*decoder, *wire.Tap) { return d.decoder, nil })
	if err != nil {
		return nil, err
	}
	d.cluster = n.cluster
	n.replied = func(q kv.Request, reply serverclient.Reply) {
		d.exchanges = append(d.exchanges, &exchange{id, q, reply, d.stopwatch.leader == raft.None && d.decoder != nil})
	}
	if d.booted != nil {
		d.booted(n)
	}
	return n, nil
}

// startTrial starts a client that sends each of the operations once.
func (d *driver) startTrial(operations capability.Capability) *workload.Trial {
	lastError := func(id raft.NodeID) error { return d.cluster.nodes[id].lastError }
	return workload.StartTrial(d.world, d.StartupNodes(), operations, lastError)
}

// runFor advances the simulation, and reports whether the trial can go on.
func (d *driver) runFor(duration time.Duration) bool {
	end := d.world.Now() + duration
	if d.starting {
		d.noteMilestones()
	}
	for d.ctx.Err() == nil && !d.world.Stopped() && !d.stuck {
		next, ok := d.world.Next()
		if !ok || next > end {
			d.world.RunUntil(end)
			return !d.world.Stopped()
		}
		d.world.RunUntil(next) // Step would skip a cancelled event and run a later one, beyond the end
		if d.starting {
			d.watch()
		}
	}
	return false
}

// within advances the simulation until the condition holds, and reports whether it does within the limit.
func (d *driver) within(limit time.Duration, condition func() bool) bool {
	for end := d.world.Now() + limit; !condition(); {
		if d.world.Now() >= end || !d.runFor(measurePoll) {
			return false
		}
	}
	return true
}
