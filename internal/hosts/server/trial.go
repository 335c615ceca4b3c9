package server

import (
	"cmp"
	"context"
	"sync"
	"time"

	"raftsim/internal/engine/await"
	"raftsim/internal/engine/workload"
	"raftsim/internal/hosts/server/tap"
	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/hosts/serverfile"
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

// trial is one simulation that precedes all scenarios: the survey of a compose project, or a start-up check. It boots
// the nodes, advances time, observes the messages and words the errors. It implements [wire.Observer].
type trial struct {
	ctx context.Context
	// server belongs to the trial alone. file and found are its fields.
	server   *server
	file     *serverfile.File
	found    *findings
	world    *sim.World
	watchdog watchdog

	decoder   *tap.Decoder
	stopwatch stopwatch
	consensus consensus
	// entries holds the log entries that leaders have sent.
	entries map[entryID]bool

	// phase names the current step for the progress line and for errors.
	phase string
	// client sends each operation once.
	client *workload.Trial
	// servedAt is when the cluster first worked, or 0.
	servedAt time.Duration
	// linksLibrary reports whether the nodes embed a known Raft library.
	linksLibrary func() bool
	// earlyWrites is set if a client that only writes was served before the nodes had sent a Raft message.
	earlyWrites bool
	// writes counts the writes at the leader that are known to have had an effect.
	writes int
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

// newTrial returns a trial whose nodes boot as soon as time advances. The caller must close it.
func newTrial(ctx context.Context, desc *description, assumed findings, surveying bool) (*trial, error) {
	s, err := desc.with(assumed)
	if err != nil {
		return nil, err
	}
	s.surveying = surveying
	d := &trial{ctx: ctx, server: s, file: s.file, found: s.found}
	d.watchdog = watchdog{trial: d, starting: true, shapes: map[lineShape]*repeatedLine{}}
	latency := sim.Range{Min: 200 * time.Microsecond, Max: time.Millisecond}
	link := sim.Link{Latency: latency}
	d.world = sim.New(sim.Config{
		Seed: 1, Link: link, ClientLink: link, Disk: sim.Disk{SyncLatency: latency},
		Hooks: sim.Hooks{Log: func(id raft.NodeID, line string) {
			d.log.add(d.world.Now(), line)
			d.watchdog.noteLine(id, line)
		}},
	})
	d.stopwatch.nodes = raft.NodeID(cmp.Or(assumed.nodes, d.file.StartupNodes()))
	d.linksLibrary = sync.OnceValue(func() bool { return s.recognizeLibrary() != nil })
	d.listen()
	d.options = replica.Options{
		Timeouts: raft.Timeouts{ElectionMin: time.Second / 2, ElectionMax: time.Second, Heartbeat: time.Second / 10},
	}
	for range d.stopwatch.nodes {
		d.options.Voters = append(d.options.Voters, d.world.AddNode(d.bootTrialNode))
	}
	d.client = d.startTrial(d.found.Operations)
	return d, nil
}

func (d *trial) close() {
	d.world.Close()
	d.setPhase("")
	d.server.desc.programs.Meter.SetHint("")
}

func (d *trial) setPhase(name string) {
	d.phase = name
	d.server.desc.programs.Meter.SetPhase(name)
}

func (d *trial) bootTrialNode(id raft.NodeID, env sim.Env) (sim.Process, error) {
	n, err := d.server.bootNode(id, env, d.options, func(*cluster, int) (*tap.Decoder, *wire.Tap) { return d.decoder, nil })
	if err != nil {
		return nil, err
	}
	d.cluster = n.cluster
	n.gateway.replied = func(q kv.Request, reply serverclient.Reply) {
		d.exchanges = append(d.exchanges, &exchange{id, q, reply, d.stopwatch.leader == raft.None && d.decoder != nil})
	}
	if d.booted != nil {
		d.booted(n)
	}
	return n, nil
}

// startTrial starts a client that sends each of the operations once.
func (d *trial) startTrial(operations capability.Capability) *workload.Trial {
	lastError := func(id raft.NodeID) error { return d.cluster.nodes[id].gateway.lastError }
	return workload.StartTrial(d.world, d.file.StartupNodes(), operations, lastError)
}

// runFor advances the simulation, and reports whether the trial can go on.
func (d *trial) runFor(duration time.Duration) bool {
	end := d.world.Now() + duration
	if d.watchdog.starting {
		d.watchdog.noteMilestones()
		d.server.desc.programs.Meter.SetHint(d.earlyHint())
	}
	for d.ctx.Err() == nil && !d.world.Stopped() && !d.watchdog.stuck {
		next, ok := d.world.Next()
		if !ok || next > end {
			d.world.RunUntil(end)
			return !d.world.Stopped()
		}
		d.world.RunUntil(next) // Step would skip a cancelled event and run a later one, beyond the end
		if d.watchdog.starting {
			d.watchdog.watch()
		}
	}
	return false
}

// within advances the simulation until the condition holds, and reports whether it does within the limit.
func (d *trial) within(limit time.Duration, condition func() bool) bool {
	deadline := d.world.Now() + (limit + measurePoll - 1).Truncate(measurePoll)
	runUntil := func(end time.Duration) bool { return d.runFor(end - d.world.Now()) }
	return await.Until(d.world, runUntil, deadline, measurePoll, condition) == await.Met
}
