package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/raft"
	"raftsim/raft/replica"
	"raftsim/scenarios/internal/hosts/serverclient"
	"raftsim/sim"
)

const (
	startupNodes = 3
	// startupPoll is how often the start-up check looks at the cluster.
	startupPoll = 200 * time.Millisecond
	// maxStartupLog bounds the lines that are kept from the beginning of the log, and again from its end.
	maxStartupLog = 20_000
)

// startup is the fault-free run that precedes all others. A mistake in the server file would otherwise look like a
// violation, or like a pass in which nothing was checked.
type startup struct {
	*server
	ctx   context.Context
	world *sim.World
	// client is nil if the file has none.
	client *smokeClient
	// nodes holds the latest boot of each node.
	nodes [startupNodes + 1]*node
	log   startupLog
}

// check runs the start-up check, and records what it learns in s.
func (s *server) check(ctx context.Context) error {
	u := &startup{server: s, ctx: ctx}
	u.begin()
	defer u.world.Close()
	timing := s.Timing()
	deadline := 30*time.Second + timing.Startup + 4*timing.ElectionMax
	for u.runFor(startupPoll) {
		n := u.suspect()
		problem := u.diagnose(n)
		if problem == nil {
			return u.finish()
		}
		if u.world.Now() >= deadline {
			n.Abort(fmt.Errorf("after %v, %w", deadline, problem))
		}
	}
	return u.failure()
}

func (u *startup) begin() {
	latency := sim.Range{Min: 200 * time.Microsecond, Max: time.Millisecond}
	link := sim.Link{Latency: latency}
	u.world = sim.New(sim.Config{
		Seed: 1, Link: link, ClientLink: link, Disk: sim.Disk{SyncLatency: latency},
		Hooks: sim.Hooks{Log: func(_ raft.NodeID, line string) { u.log.add(u.world.Now(), line) }},
	})
	options := replica.Options{
		Timeouts: raft.Timeouts{ElectionMin: time.Second / 2, ElectionMax: time.Second, Heartbeat: time.Second / 10},
	}
	for range startupNodes {
		options.Voters = append(options.Voters, u.world.AddNode(func(id raft.NodeID, env sim.Env) (sim.Process, error) {
			n, err := u.bootNode(id, env, options)
			if err != nil {
				return nil, err
			}
			u.nodes[id] = n
			return n, nil
		}))
	}
	if u.Client.Present() {
		u.client = newSmokeClient(u)
	}
}

// runFor advances the simulation, and reports whether the check can go on.
func (u *startup) runFor(d time.Duration) bool {
	end := u.world.Now() + d
	for u.ctx.Err() == nil && !u.world.Stopped() {
		if next, ok := u.world.Next(); !ok || next > end {
			u.world.RunUntil(end)
			return !u.world.Stopped()
		}
		u.world.Step()
	}
	return false
}

func (u *startup) cluster() *cluster { return u.nodes[1].cluster }

// suspect returns the node whose output most likely explains a failure.
func (u *startup) suspect() *node {
	if u.client != nil && u.client.culprit != raft.None {
		return u.nodes[u.client.culprit]
	}
	return u.nodes[1]
}

// diagnose returns the reason why the check has not passed yet.
func (u *startup) diagnose(n *node) error {
	waiting := u.client != nil && !u.client.done()
	switch ports := n.Kernel.Listening(); {
	case waiting && len(ports) == 0:
		return errors.New("the server is not listening on any TCP port")
	case waiting && errors.Is(u.client.problem, serverclient.ErrNotSent):
		return fmt.Errorf("%w; the server listens on ports %v", u.client.problem, ports)
	case waiting:
		return cmp.Or(u.client.problem, errors.New("no request was answered"))
	case u.Log.Leader != nil && !n.cluster.matched[raft.Leader]:
		return fmt.Errorf("no output matches log.leader (line %d)", u.Log.Leader.Line)
	}
	return nil
}

// finish completes a check that has passed.
func (u *startup) finish() error {
	// Some servers log a role only when they lose another, which takes a fault.
	if p := u.Log.Follower; p != nil && !u.cluster().matched[raft.Follower] {
		u.notef("log.follower (line %d) matched no output without faults", p.Line)
	}
	return nil
}

// startupError is the failure of a start-up check.
type startupError struct {
	error
	log string
}

func (e *startupError) Unwrap() error { return e.error }

// Log returns the output of all nodes, merged in virtual time.
func (e *startupError) Log() string { return e.log }

func (u *startup) failure() error {
	f := u.world.Failure()
	if f == nil {
		return fmt.Errorf("the start-up check of %s was interrupted: %w", u.Name.Text, context.Cause(u.ctx))
	}
	cause, output := cmp.Or(f.Err, error(f)), f.Stack
	if crash, ok := f.Err.(interface{ Stack() string }); ok {
		cause, output = fmt.Errorf("%v: %w", f.Node, f.Err), crash.Stack()
	}
	if output != "" {
		output = fmt.Sprintf("\nlast output of %v:\n    %s", f.Node, strings.ReplaceAll(output, "\n", "\n    "))
	}
	err := fmt.Errorf("%s does not work without faults: %w%s", u.Name.Text, cause, output)
	return &startupError{err, u.log.String()}
}

// startupLog keeps the beginning and the end of the nodes' output.
type startupLog struct {
	lines   []string
	omitted int
}

func (l *startupLog) add(at time.Duration, line string) {
	if len(l.lines) == 3*maxStartupLog {
		l.lines = slices.Delete(l.lines, maxStartupLog, 2*maxStartupLog)
		l.omitted += maxStartupLog
	}
	l.lines = append(l.lines, fmt.Sprintf("%12v  %.1000s\n", at.Truncate(time.Microsecond), line))
}

func (l *startupLog) String() string {
	lines := l.lines
	if l.omitted > 0 {
		lines = slices.Insert(slices.Clone(lines), maxStartupLog, fmt.Sprintf("(%d lines omitted)\n", l.omitted))
	}
	return strings.Join(lines, "")
}
