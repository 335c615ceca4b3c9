package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"raftsim/internal/engine/workload"
	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/model/capability"
	"raftsim/raft"
)

// workloadAloneAfter is how long the check waits for Raft messages if a workload can do without them.
const workloadAloneAfter = 20 * time.Second

// startup is the fault-free run that precedes all others. A mistake in the server file would otherwise look like a
// violation, or like a pass in which nothing was checked.
type startup struct {
	*driver
	// earlyWrites is set if a client that only writes was served before the nodes had sent a Raft message.
	earlyWrites bool
	// writes counts the writes at the leader that are known to have had an effect.
	writes int
}

// check runs the start-up check, and records what it learns in s.
func (s *server) check(ctx context.Context) error {
	u := &startup{driver: newDriver(ctx, s)}
	defer u.close()
	declared := s.Client.Unknown
	defer func() { s.Client.Unknown = declared }() // a repeated check must learn its refusals again
	u.setPhase("starting the nodes")
	if u.interpretsResponses() && u.decoder != nil {
		u.writeEarly(nil)
	}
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
			return u.giveUp(n, problem)
		}
		u.setPhase(u.awaited())
	}
	return u.failure()
}

// awaited names the next sign of a working cluster.
func (u *startup) awaited() string {
	switch {
	case u.silentNode() != nil:
		return "waiting for a listener"
	case u.stopwatch.leader == raft.None && u.undecoded() == nil || !u.Client.Present():
		return "waiting for a leader"
	}
	return "trying the client"
}

// awaitsElection reports whether the check should go on although the client works. A server that acknowledges writes
// without a leader has shown none of its messages by then.
func (u *startup) awaitsElection() bool {
	if u.decoder == nil || !u.Client.Present() || u.trial.Have&capability.Reads != 0 {
		return false
	}
	u.earlyWrites = u.earlyWrites || u.trouble == "" && len(u.foreign) == 0 && u.undecoded() != nil
	timing := u.Timing()
	return u.earlyWrites && !u.stopwatch.followed(0) && u.world.Now() < timing.Startup+max(4*timing.ElectionMax, slowStart)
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
	u.starting, u.found.BootCalls = false, u.work().Calls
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
	if elapsed := u.world.Now() - u.found.Ready; elapsed >= time.Second {
		u.found.CallsPerSecond = (u.work().Calls - u.found.BootCalls) * 1000 / elapsed.Milliseconds()
	}
	// A crash during the measurements followed a fault, so it is left for the scenarios to find.
	u.found.CutShort, u.found.Digests = u.world.Stopped(), u.Digest != nil && u.digestFrom == ""
	if !u.found.CutShort {
		u.setPhase("rehearsing a restart")
		if err := u.rehearse(); err != nil {
			return err
		}
		u.setPhase("trying slow links")
		u.measureLatency()
	}
	if u.ctx.Err() != nil {
		return u.interrupted()
	}
	return nil
}
