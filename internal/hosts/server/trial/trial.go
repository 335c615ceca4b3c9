// Package trial runs a real server before any scenario, and observes it. [Check] is the start-up check: it tests the
// server file, and measures what later runs need. A [Trial] lets other packages experiment with a cluster.
package trial

import (
	"cmp"
	"context"
	"time"

	"raftsim/internal/engine/await"
	"raftsim/internal/engine/workload"
	"raftsim/internal/hosts/server"
	"raftsim/internal/hosts/server/tap"
	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/linux/source"
	"raftsim/internal/model/capability"
	"raftsim/internal/wire"
	"raftsim/internal/wire/group"
	"raftsim/raft/kv"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

const (
	// StartupPoll is how often a trial looks at a cluster that is starting, and measurePoll at one that is running.
	StartupPoll = 200 * time.Millisecond
	measurePoll = 10 * time.Millisecond
)

// Trial is one simulation that precedes all scenarios: the survey of a compose project, or a start-up check. It boots
// the nodes, advances time, observes the messages and words the errors. It implements [wire.Observer].
type Trial struct {
	ctx  context.Context
	desc *server.Description
	// cluster belongs to the trial alone. file, found and decoder are its parts.
	cluster  *server.TrialCluster
	file     *serverfile.File
	found    *server.Profile
	world    *sim.World
	watchdog watchdog

	decoder   *tap.Decoder
	stopwatch stopwatch
	consensus consensus
	symptoms  symptoms
	// entries holds the log entries that leaders have sent.
	entries map[entryID]bool
	// commit is the highest commit index that they have announced.
	commit int64
	// firstUnknown is set once the leader has given a write a successful response that client.unknown matches.
	firstUnknown *logProgress

	// phase names the current step for the progress line and for errors.
	phase string
	// client sends each operation once.
	client *workload.Trial
	// servedAt is when the cluster first worked, or 0.
	servedAt time.Duration
	// followedAt is when all nodes had first heard from a leader, or 0. earlyLeaders counts the leaders until then.
	followedAt   time.Duration
	earlyLeaders int
	// earlyWrites is set if a client that only writes was served before the nodes had sent a Raft message.
	earlyWrites bool
	// writes counts the writes at the leader that are known to have had an effect.
	writes int
	// heartbeat is the leader's interval, or 0 if it is unknown.
	heartbeat time.Duration
	// exchanges holds the requests that have been answered.
	exchanges []*Exchange
	log       startupLog
	// options are those of the next boot. booting and booted, if set, are called before and after each boot.
	options nodeenv.Options
	booting func(source.Store)
	booted  func(*server.Node)
}

// Options vary a trial.
type Options struct {
	// Nodes, unless it is 0, replaces the size of the cluster.
	Nodes int
	// AnyExit and MixGroups are those of [server.TrialOptions].
	AnyExit, MixGroups bool
	// Census is set for a trial that has no plans for groups yet.
	Census *Census
}

// Census collects the evidence for Raft groups.
type Census struct {
	Messages group.Census
	// Logged holds the groups whose lines have matched log.leader.
	Logged map[string]bool
}

// New returns a trial whose nodes boot as soon as time advances. The caller must close it.
func New(ctx context.Context, desc *server.Description, assumed server.Profile, o Options) (_ *Trial, err error) {
	d := &Trial{ctx: ctx, desc: desc, entries: map[entryID]bool{}}
	d.cluster, err = desc.NewTrialCluster(assumed, d.clusterOptions(o))
	if err != nil {
		return nil, err
	}
	d.file, d.found, d.decoder = d.cluster.File(), d.cluster.Profile(), d.cluster.Decoder()
	d.watchdog = watchdog{trial: d, starting: true, shapes: map[lineShape]*repeatedLine{}}
	latency := sim.Range{Min: 200 * time.Microsecond, Max: time.Millisecond}
	link := sim.Link{Latency: latency}
	d.world = sim.New(sim.Config{
		Seed: 1, Link: link, ClientLink: link, Disk: sim.Disk{SyncLatency: latency},
		Hooks: sim.Hooks{Reported: d.noteReport, Log: func(id raftdef.NodeID, line string) {
			d.log.add(d.world.Now(), line)
			d.watchdog.noteLine(id, line)
		}},
	})
	d.stopwatch.nodes = raftdef.NodeID(cmp.Or(o.Nodes, d.file.StartupNodes()))
	d.options = nodeenv.Options{
		Timeouts: raftdef.Timeouts{ElectionMin: time.Second / 2, ElectionMax: time.Second, Heartbeat: time.Second / 10},
	}
	for range d.stopwatch.nodes {
		d.options.Voters = append(d.options.Voters, d.world.AddNode(d.bootTrialNode))
	}
	d.client = d.startTrial(d.found.Operations)
	return d, nil
}

func (d *Trial) clusterOptions(o Options) server.TrialOptions {
	options := server.TrialOptions{
		Hooks: tap.Hooks{
			Observer:   d,
			OnOutdated: func(path string) { d.found.OutdatedProto = cmp.Or(d.found.OutdatedProto, path) },
		},
		Interrupted: func() bool { return d.ctx.Err() != nil },
		OnReply: func(id raftdef.NodeID, q kv.Request, reply serverclient.Reply) {
			d.exchanges = append(d.exchanges, &Exchange{id, q, reply, d.stopwatch.leader == raftdef.None && d.decoder != nil})
		},
		AnyExit: o.AnyExit, MixGroups: o.MixGroups || o.Census != nil,
	}
	if c := o.Census; c != nil {
		c.Logged = map[string]bool{}
		options.OnLoggedLeader = func(group string) { c.Logged[group] = true }
		options.Hooks.OnMessage = func(m *wire.Message, listener raftdef.NodeID, port uint16) {
			c.Messages.Add(m, listener, port, d.cluster.Requests())
		}
	}
	return options
}

// World returns the simulation.
func (d *Trial) World() *sim.World { return d.world }

// Cluster returns the nodes and their hosts.
func (d *Trial) Cluster() *server.TrialCluster { return d.cluster }

// Size returns the number of nodes, which is also the last ID.
func (d *Trial) Size() raftdef.NodeID { return d.stopwatch.nodes }

// Nodes returns the latest boots of n1, n2 and so on.
func (d *Trial) Nodes() (all []*server.Node) {
	for id := range d.stopwatch.nodes {
		all = append(all, d.cluster.Node(id+1))
	}
	return all
}

// SetStarting says whether the cluster has yet to work. Until then, a trial that only repeats itself is ended.
func (d *Trial) SetStarting(starting bool) { d.watchdog.starting = starting }

// Close ends the simulation.
func (d *Trial) Close() {
	d.world.Close()
	d.SetPhase("")
	d.desc.Programs().Meter.SetHint("")
}

// SetPhase names the current step for the progress line and for errors.
func (d *Trial) SetPhase(name string) {
	d.phase = name
	d.desc.Programs().Meter.SetPhase(name)
}

func (d *Trial) bootTrialNode(id raftdef.NodeID, env sim.Env) (sim.Process, error) {
	if d.booting != nil {
		d.booting(env.(source.Store))
	}
	process, err := d.cluster.Boot(id, env, d.options)
	if err == nil && d.booted != nil {
		d.booted(d.cluster.Node(id))
	}
	return process, err
}

// startTrial starts a client that sends each of the operations once.
func (d *Trial) startTrial(operations capability.Capability) *workload.Trial {
	lastError := func(id raftdef.NodeID) error { return d.cluster.Node(id).LastError() }
	return workload.StartTrial(d.world, d.file.StartupNodes(), operations, lastError)
}

// RunFor advances the simulation, and reports whether the trial can go on.
func (d *Trial) RunFor(duration time.Duration) bool {
	end := d.world.Now() + duration
	if d.watchdog.starting {
		d.watchdog.noteMilestones()
		d.desc.Programs().Meter.SetHint(d.earlyHint())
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

// Within advances the simulation until the condition holds, and reports whether it does within the limit.
func (d *Trial) Within(limit time.Duration, condition func() bool) bool {
	deadline := d.world.Now() + (limit + measurePoll - 1).Truncate(measurePoll)
	runUntil := func(end time.Duration) bool { return d.RunFor(end - d.world.Now()) }
	return await.Until(d.world, runUntil, deadline, measurePoll, condition) == await.Met
}

// AwaitService waits until a cluster that has passed the start-up check works again, and reports whether it does.
func (d *Trial) AwaitService(phase string) bool {
	d.SetPhase(phase)
	d.watchdog.starting = false
	return d.RunFor(StartupPoll) && d.Within(2*max(d.found.Ready, d.found.Joins.Took)+MeasureLimit, func() bool {
		return d.client.Done() && d.cluster.SilentNode() == nil && d.cluster.Formed() &&
			(d.found.Protocol == nil || d.stopwatch.followed(0))
	})
}
