package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/internal/engine/workload"
	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/model/capability"
	"raftsim/internal/wire"
	"raftsim/raft"
	"raftsim/raft/replica"
	"raftsim/sim"
)

const (
	// startupPoll is how often the start-up check looks at the cluster.
	startupPoll = 200 * time.Millisecond
	// workloadAloneAfter is how long the check waits for Raft messages if a workload can do without them.
	workloadAloneAfter = 20 * time.Second
	// maxStartupLog bounds the lines that are kept from the beginning of the log, and again from its end.
	maxStartupLog = 20_000
)

// startup is the fault-free run that precedes all others. A mistake in the server file would otherwise look like a
// violation, or like a pass in which nothing was checked.
type startup struct {
	*server
	ctx context.Context
	listener
	trial   *workload.Trial
	cluster *cluster
	log     startupLog
	// options are those of the next boot. booted, if set, is called for each boot.
	options replica.Options
	booted  func(*node)
	// earlyWrites is set if a client that only writes was served before the nodes had sent a Raft message.
	earlyWrites bool
}

// check runs the start-up check, and records what it learns in s.
func (s *server) check(ctx context.Context) error {
	u := &startup{server: s, ctx: ctx}
	u.begin()
	defer u.world.Close()
	timing := s.Timing()
	deadline := 30*time.Second + timing.Startup + 4*timing.ElectionMax
	for u.runFor(startupPoll) {
		u.learnMissing()
		n := u.suspect()
		problem := u.diagnose(n)
		if waiting := u.waitingHost(); waiting != nil {
			n, problem = waiting.node, u.explainWait(waiting)
		} else if silent := u.silentNode(); problem != nil && silent != nil {
			n, problem = silent, errSilent(silent.spec)
		}
		if problem == nil && !u.awaitsElection() {
			return u.finish()
		}
		if problem != nil && u.world.Now() >= deadline+u.orderAllowance() {
			n.Abort(fmt.Errorf("after %v, %w", u.world.Now().Round(time.Second), problem))
		}
	}
	return u.failure()
}

// awaitsElection reports whether the check should go on although the client works. A server that acknowledges writes
// without a leader has shown none of its messages by then.
func (u *startup) awaitsElection() bool {
	if u.decoder == nil || !u.Client.Present() || u.trial.Have&capability.Reads != 0 {
		return false
	}
	u.earlyWrites = u.earlyWrites || u.trouble == "" && len(u.foreign) == 0 && u.undecoded() != nil
	timing := u.Timing()
	return u.earlyWrites && !u.stopwatch.followed(0) && u.world.Now() < timing.Startup+4*timing.ElectionMax
}

func (u *startup) begin() {
	latency := sim.Range{Min: 200 * time.Microsecond, Max: time.Millisecond}
	link := sim.Link{Latency: latency}
	u.world = sim.New(sim.Config{
		Seed: 1, Link: link, ClientLink: link, Disk: sim.Disk{SyncLatency: latency},
		Hooks: sim.Hooks{Log: func(_ raft.NodeID, line string) { u.log.add(u.world.Now(), line) }},
	})
	u.stopwatch.nodes = raft.NodeID(u.StartupNodes())
	u.listen()
	source := func(int) (*decoder, *wire.Tap) { return u.decoder, nil }
	u.options = replica.Options{
		Timeouts: raft.Timeouts{ElectionMin: time.Second / 2, ElectionMax: time.Second, Heartbeat: time.Second / 10},
	}
	for range u.StartupNodes() {
		u.options.Voters = append(u.options.Voters, u.world.AddNode(func(id raft.NodeID, env sim.Env) (sim.Process, error) {
			n, err := u.bootNode(id, env, u.options, source)
			if err != nil {
				return nil, err
			}
			if u.cluster = n.cluster; u.booted != nil {
				u.booted(n)
			}
			return n, nil
		}))
	}
	u.trial = workload.StartTrial(u.world, u.StartupNodes(), u.found.Operations, func(id raft.NodeID) error {
		return u.cluster.nodes[id].lastError
	})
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

// suspect returns the node whose output most likely explains a failure.
func (u *startup) suspect() *node {
	return u.cluster.nodes[cmp.Or(u.problem().Node, 1)]
}

// problem returns the trial's most telling problem. Followers may refuse requests by design, so that is the leader's,
// unless another node got further.
func (u *startup) problem() workload.Problem {
	if p := u.trial.Latest[u.stopwatch.leader]; p.Step == u.trial.Problem.Step {
		return p
	}
	return u.trial.Problem
}

// learnMissing accepts an error in a successful response as the server's way of reporting a missing key, if it came
// from a node that had just served a write and a read. A bare `"success": false` could mean anything, so it is not.
func (u *startup) learnMissing() {
	var response *serverclient.ResponseError
	p := u.trial.Problem
	if u.found.Missing != "" || p.Step != workload.ReadOfMissingKey || !errors.As(p.Err, &response) ||
		!response.Explained() {
		return
	}
	u.found.Missing = response.Reason
	for _, n := range u.cluster.nodes[1 : u.StartupNodes()+1] {
		n.client = nil
	}
}

// trialProblem explains why the trial has not finished.
func (u *startup) trialProblem(ports []uint16) error {
	p := u.problem()
	err := fmt.Errorf("a %s still fails: %w", p.Step, p.Err)
	switch {
	case p.Err == nil:
		return errors.New("no request was answered")
	case errors.Is(err, serverclient.ErrNotSent):
		return fmt.Errorf("%w; the server listens on ports %v", err, ports)
	case p.Step != workload.ReadOfMissingKey || !errors.As(err, new(*serverclient.ResponseError)):
		return err
	case u.Client.GRPC != nil:
		return fmt.Errorf("%w; if that is the normal response, set client.grpc.read.missing", err)
	}
	return fmt.Errorf("%w; if that is the normal response, set client.http.read.missing", err)
}

// diagnose returns the reason why the check has not passed yet.
func (u *startup) diagnose(n *node) error {
	switch {
	case !u.trial.Done():
		return u.trialProblem(n.listening())
	case u.Log.Leader != nil && !n.cluster.matched[raft.Leader]:
		return fmt.Errorf("no output matches log.leader (line %d)", u.Log.Leader.Line)
	case !u.Client.Present() && u.Log.Leader == nil && u.undecoded() != nil && u.plan == nil:
		return fmt.Errorf("there is nothing to check: the file has no client, workload or log.leader, and %w",
			u.undecoded())
	case !u.Client.Present() && u.undecoded() != nil && u.plan != nil && u.world.Now() < u.Startup+workloadAloneAfter:
		return u.undecoded() // messages may still begin
	case !u.Client.Present() && u.undecoded() == nil && !u.stopwatch.followed(0):
		return errors.New("no leader has reached all other nodes")
	}
	return nil
}

// finish completes a check that has passed.
func (u *startup) finish() error {
	u.found.Operations, u.found.Ready = u.trial.Have, u.world.Now()
	u.noteHosts()
	if err := u.collectBytecode(); err != nil {
		return err
	}
	// Some servers log a role only when they lose another, which takes a fault.
	if p := u.Log.Follower; p != nil && !u.cluster.matched[raft.Follower] {
		u.notef("log.follower (line %d) matched no output without faults", p.Line)
	}
	if err := u.learn(); err != nil {
		return err
	}
	// A crash during the measurements followed a fault, so it is left for the scenarios to find.
	u.found.CutShort, u.found.Digests = u.world.Stopped(), u.Digest != nil && u.digestFrom == ""
	if !u.found.CutShort {
		if err := u.rehearse(); err != nil {
			return err
		}
		u.measureLatency()
	}
	if u.ctx.Err() != nil {
		return u.interrupted()
	}
	return nil
}

func (u *startup) interrupted() error {
	err := fmt.Errorf("the start-up check of %s was interrupted: %w", u.Name.Text, context.Cause(u.ctx))
	return &startupError{err, u.log.String()}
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
		return u.interrupted()
	}
	cause, output := cmp.Or(f.Err, error(f)), f.Stack
	if crash, ok := f.Err.(interface{ Stack() string }); ok {
		cause, output = fmt.Errorf("%v: %w", f.Node, f.Err), crash.Stack()
	}
	if output != "" {
		source := "the service"
		if f.Node != raft.None {
			source = f.Node.String()
		}
		output = fmt.Sprintf("\nlast output of %s:\n    %s", source, strings.ReplaceAll(output, "\n", "\n    "))
	}
	err := fmt.Errorf("%s does not work without faults: %w%s%s", u.Name.Text, cause, u.obstacles(), output)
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
