package trial

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"raftsim/internal/engine/retry"
	"raftsim/internal/engine/workload"
	"raftsim/internal/hosts/server"
	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/model/capability"
	"raftsim/raft/raftdef"
)

// SlowStart is the time to the first leader beyond which the start-up check needs the key startup. That key makes every
// scenario longer.
const SlowStart = 30 * time.Second

// workloadAloneAfter is how long the check waits for Raft messages if a workload can do without them.
const workloadAloneAfter = 20 * time.Second

// Check runs the start-up check, a fault-free trial that precedes all other runs. A mistake in the server file would
// otherwise look like a violation, or like a pass in which nothing was checked. It returns the assumed findings
// together with its own, even after an error. census may be nil.
func Check(ctx context.Context, s *server.Description, assumed server.Profile, census *Census) (server.Profile, error) {
	u, err := New(ctx, s, assumed, Options{Census: census})
	if err != nil {
		return assumed, err
	}
	defer u.Close()
	u.symptoms.retries = &retry.Decoded{}
	err = u.start()
	u.noteBug(err)
	if failed, ok := errors.AsType[*Error](err); ok {
		failed.RejectsValues = u.rejectsValues()
	}
	if err == nil && u.blockedCall() != nil {
		err = u.Failure()
	}
	return *u.found, err
}

func (u *Trial) start() error {
	u.SetPhase("starting the nodes")
	if u.interpretsResponses() && u.decoder != nil && !u.found.Joins.Grows() {
		u.sendEarly(u.NewWrite, nil)
	}
	timing := u.file.Timing()
	deadline := 30*time.Second + timing.Startup + 4*timing.ElectionMax + u.found.Joins.Delay
	for u.RunFor(StartupPoll) {
		if err := cmp.Or((requestedDecoding{u}).failure(), u.learnRead()); err != nil {
			return err
		}
		u.noteInstability(u.world.Now())
		u.learnEarlyAnswer()
		n := u.suspect()
		problem := u.diagnose(n)
		waiting, wait := u.cluster.Waiting()
		if waiting != nil {
			n, problem = waiting, wait
		} else if silent := u.cluster.SilentNode(); problem != nil && silent != nil {
			n, problem = silent, errSilent(silent.Spec)
		}
		overdue := u.world.Now() >= deadline+u.cluster.OrderAllowance()
		if problem == nil && !u.awaitsElection() {
			u.servedAt = cmp.Or(u.servedAt, u.world.Now())
			if overdue || !u.cluster.AwaitsMembers() {
				return u.finish()
			}
		}
		hopeless := u.consensus.hopeless() && u.world.Now() >= u.file.Startup
		if problem != nil && (hopeless || overdue) {
			if apart := u.separation(); apart != nil && apart.Certain && !apart.Ended && waiting == nil {
				return u.Unformed()
			}
			return u.giveUp(n, problem)
		}
		u.SetPhase(u.awaited())
	}
	return u.Failure()
}

// rejectsValues reports whether the server may take only numbers: a node that is reached and may lead does not take the
// client's write, or reads it back as another value.
func (u *Trial) rejectsValues() bool {
	p := u.problem()
	wrong, _ := errors.AsType[*workload.WrongValueError](p.Err)
	refused := p.Step == "write" && !errors.Is(p.Err, serverclient.ErrNotSent)
	return u.interpretsResponses() && !u.client.Done() && (u.stopwatch.followed(0) || u.undecoded() != nil) &&
		(refused || p.Step == workload.ReadOfWrittenKey && wrong != nil && wrong.Got != "")
}

// awaited names the next sign of a working cluster.
func (u *Trial) awaited() string {
	switch {
	case u.cluster.SilentNode() != nil:
		return "waiting for a listener"
	case u.servedAt > 0 || !u.cluster.Formed():
		return "waiting for the nodes to join"
	case u.stopwatch.leader == raftdef.None && u.undecoded() == nil || !u.file.Client.Present():
		return "waiting for a leader"
	}
	return "trying the client"
}

// awaitsElection reports whether the check should go on although the client works. A server that acknowledges writes
// without a leader has shown none of its messages by then.
func (u *Trial) awaitsElection() bool {
	if u.decoder == nil || !u.file.Client.Present() || u.client.Have&capability.Reads != 0 {
		return false
	}
	u.earlyWrites = u.earlyWrites || u.decoder.Trouble() == "" && !u.decoder.SawForeign() && u.undecoded() != nil
	timing := u.file.Timing()
	return u.earlyWrites && !u.stopwatch.followed(0) && u.world.Now() < timing.Startup+max(4*timing.ElectionMax, SlowStart)
}

// suspect returns the node whose output most likely explains a failure.
func (u *Trial) suspect() *server.Node {
	return u.cluster.Node(cmp.Or(u.problem().Node, 1))
}

// problem returns the trial's most telling problem. Followers may refuse requests by design, so that is the leader's,
// unless another node got further.
func (u *Trial) problem() workload.Problem {
	if p := u.client.Latest[u.stopwatch.leader]; p.Step == u.client.Problem.Step {
		return p
	}
	return u.client.Problem
}

// trialProblem explains why the trial has not finished, given the suspect's ports and its incomplete reply.
func (u *Trial) trialProblem(ports []uint16, unfinished []byte) error {
	p := u.problem()
	err := fmt.Errorf("a %s still fails: %w", p.Step, p.Err)
	value, isValue := errors.AsType[*workload.WrongValueError](err)
	switch {
	case p.Err == nil:
		return errors.New("no request was answered")
	case len(unfinished) > 0:
		return fmt.Errorf("%w; the server has sent %.100q, but neither the end of that reply nor of the connection", err,
			unfinished)
	case errors.Is(err, serverclient.ErrNotSent):
		return fmt.Errorf("%w; the server listens on ports %v", err, ports)
	case u.consensus.leaders >= unstableLeaders && !isValue: // a deposed leader refuses requests, whatever the file says
		return err
	case p.Step == "write" && u.unknownAnswer(p.Err) != nil:
		return fmt.Errorf("%w; client.unknown matches that response; if it accepts the write without promising a "+
			"commit, set client: {writes: early} instead", err)
	case isValue && p.Step == workload.ReadOfWrittenKey && value.Got == "":
		return fmt.Errorf("%w\n%v had acknowledged the write of that value: either the server has a bug that loses "+
			"writes, or the client's write and read do not match", err, p.Node)
	}
	if keys := u.missingKeys(u.failedRead()); keys != "" {
		return fmt.Errorf("%w; if that is the normal response, set client: %s", err, keys)
	}
	return err
}

var (
	errNothingToCheck = errors.New("there is nothing to check: the file has no client, workload or log.leader")
	errNoLeader       = errors.New("no decoded message shows that a leader has reached all other nodes")
)

// diagnose returns the reason why the check has not passed yet.
func (u *Trial) diagnose(n *server.Node) error {
	switch {
	case !u.client.Done():
		return u.trialProblem(n.Listening(), n.Unfinished())
	case u.file.Log.Leader != nil && !u.cluster.Logged(raftdef.Leader):
		return fmt.Errorf("no output matches log.leader (line %d)", u.file.Log.Leader.Line)
	case !u.file.Client.Present() && u.file.Log.Leader == nil && u.undecoded() != nil && !u.desc.HasWorkload():
		return fmt.Errorf("%w, and %w", errNothingToCheck, u.undecoded())
	case !u.file.Client.Present() && u.undecoded() != nil && u.desc.HasWorkload() &&
		u.world.Now() < u.file.Startup+workloadAloneAfter:
		return u.undecoded() // messages may still begin
	case !u.file.Client.Present() && u.undecoded() == nil && !u.stopwatch.followed(0):
		return errNoLeader
	}
	return nil
}

// finish completes a check that has passed.
func (u *Trial) finish() error {
	if err := u.checkFormed(); err != nil {
		return err
	}
	begun := u.world.Now()
	u.found.Operations, u.found.Ready = u.client.Have, u.servedAt
	u.watchdog.starting, u.found.BootCalls = false, u.watchdog.work().Calls
	u.cluster.NoteHosts()
	if err := u.cluster.CollectBytecode(); err != nil {
		return err
	}
	// Some servers log a role only when they lose another, which takes a fault.
	if p := u.file.Log.Follower; p != nil && !u.cluster.Logged(raftdef.Follower) {
		u.found.Notef("log.follower (line %d) matched no output without faults", p.Line)
	}
	if err := u.learn(); err != nil {
		return err
	}
	if apart := u.separation(); apart != nil && apart.Certain { // the other nodes have taken writes on their own
		return u.Unformed()
	}
	u.cluster.FitJoins()
	if elapsed := u.world.Now() - begun; elapsed >= time.Second {
		u.found.CallsPerSecond = (u.watchdog.work().Calls - u.found.BootCalls) * 1000 / elapsed.Milliseconds()
	}
	// A crash during the measurements followed a fault, so it is left for the scenarios to find.
	u.found.CutShort, u.found.Digests = u.world.Stopped(), u.file.Digest != nil && u.desc.BorrowedDigest() == ""
	if !u.found.CutShort {
		u.SetPhase("testing a restart")
		if err := u.rehearse(); err != nil {
			return err
		}
		u.SetPhase("trying slow links")
		u.measureLatency()
	}
	if u.ctx.Err() != nil {
		return u.Interrupted()
	}
	return requestedDecoding{u}.failure()
}

func (u *Trial) separation() *server.Separation {
	return u.cluster.Separation(u.servedAt > 0, u.watchdog.stuck)
}

// checkFormed ends the start of a cluster whose client works. It records how the cluster has formed.
func (u *Trial) checkFormed() error {
	if s := u.separation(); s != nil {
		if !s.Certain && (!s.Asked || u.file.Nodes == nil) {
			return nil
		}
		return u.Unformed()
	}
	apart, err := u.cluster.RecordFormation(u.servedAt)
	if err != nil {
		failed := u.withLog(err)
		failed.Separation = apart
		return failed
	}
	u.servedAt = max(u.servedAt, u.found.Joins.Took)
	return nil
}

// errSilent is the diagnosis for a node without a listener.
func errSilent(main *serverfile.Placement) error {
	return fmt.Errorf("the server is not listening on any TCP port; check the command and environment of %s", main.Name)
}
