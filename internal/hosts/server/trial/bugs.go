package trial

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"raftsim/internal/engine/retry"
	"raftsim/internal/engine/workload"
	"raftsim/internal/failure"
	"raftsim/internal/hosts/native"
	"raftsim/internal/hosts/server"
	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/signature"
	"raftsim/internal/util/exception"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// This file tells a bug in the server from a mistake in its file. It gives no verdict: a bug is left to a scenario,
// which needs a profile although the check has not passed.

// symptoms holds the parts of the messages that show a stall.
type symptoms struct {
	// retries is nil outside the start-up check. loop describes the loop that has stopped the trial.
	retries *retry.Decoded
	loop    error
	// received is set once a Raft message has reached a node.
	received bool
	// firstCampaign is the time of the first vote request.
	firstCampaign time.Duration
	// carried is set once an entry has contained a value of the trial's client. uncommitted holds the entries beyond
	// the commit index, in the order in which they were first sent.
	carried     bool
	uncommitted []sentEntry
	// commits holds, for each entry, the times at which it was first sent and announced as committed.
	commits [][2]time.Duration
}

type sentEntry struct {
	previous int64
	at       time.Duration
}

// retryEnv is the [retry.Network] of a trial.
type retryEnv struct{ trial *Trial }

func (e retryEnv) Now() time.Duration            { return e.trial.world.Now() }
func (e retryEnv) Patience() time.Duration       { return e.trial.electionMax() }
func (e retryEnv) MayRefuse(raftdef.NodeID) bool { return !e.trial.cluster.Formed() }

func (e retryEnv) RoundTrip(_, _ raftdef.NodeID) time.Duration { return 2 * minLatency }

func (e retryEnv) Stimuli() uint64 {
	return retry.Stimuli(e.Now(), e.trial.options.Timeouts.Heartbeat, uint64(e.trial.cluster.Requests()))
}

func (d *Trial) electionMax() time.Duration {
	return cmp.Or(d.found.Timing.ElectionMax, d.options.Timeouts.ElectionMax)
}

func (d *Trial) noteSent(m *wire.Message) {
	s := &d.symptoms
	if s.retries == nil {
		return
	}
	s.firstCampaign = cmp.Or(s.firstCampaign, d.stopwatch.lastCampaign)
	if f := s.retries.Sent(retryEnv{d}, m); f != nil {
		s.loop = errors.New(f.Expand(failure.MessageStorm.Detail))
		d.world.Stop()
	}
	if d.servedAt > 0 {
		return
	}
	for i, e := range m.Entries {
		if d.HasSeen(m, i) {
			continue
		}
		if e.Command != nil {
			e.Command.EachText(func(text string) { s.carried = s.carried || strings.Contains(text, "c1-") })
		}
		if m.Has.All(wire.HasIndex | wire.HasCommit) {
			s.uncommitted = append(s.uncommitted, sentEntry{m.Index + int64(i), d.world.Now()})
		}
	}
	for len(s.uncommitted) > 0 && s.uncommitted[0].previous < m.Commit {
		s.commits = append(s.commits, [2]time.Duration{s.uncommitted[0].at, d.world.Now()})
		s.uncommitted = s.uncommitted[1:]
	}
}

// noteReport ends the trial at a forwarding loop.
func (d *Trial) noteReport(k *failure.Kind, f failure.Fields) {
	if k == failure.ForwardingLoop {
		d.symptoms.loop = errors.New(k.Message(f))
		d.world.Stop()
	}
}

func (d *Trial) noteDelivered(m *wire.Message) {
	d.symptoms.received = true
	if d.symptoms.retries != nil {
		d.symptoms.retries.Delivered(retryEnv{d}, m)
	}
}

// noteBug takes the outcome of the check. It records the symptom of a bug, and completes the profile after a failure.
func (u *Trial) noteBug(outcome error) {
	failed, _ := errors.AsType[*Error](outcome)
	if u.ctx.Err() != nil || u.cluster.Node(u.Size()) == nil || outcome != nil && (failed == nil || failed.cause == nil) {
		return
	}
	symptom := u.symptom(failed)
	if failed != nil && u.found.Protocol == nil && u.found.WireOff == "" && u.salvage() != nil {
		return
	}
	u.found.Bug.Symptom, _, _ = strings.Cut(symptom, "\n")
	u.found.CutShort = u.found.CutShort || symptom != ""
}

// symptom returns the sign of a bug, or "". failed is nil if the check has passed, or was only cut short.
func (u *Trial) symptom(failed *Error) string {
	f := u.world.Failure()
	generated, _ := u.desc.Monitored() // raftsim has written the server file
	switch {
	case f != nil && (f.Kind == sim.FailureTestbed || f.Node == raftdef.None):
	case u.symptoms.loop != nil:
		return u.symptoms.loop.Error()
	case failed != nil && !generated && (u.servedAt > 0 || failed.Separation != nil && failed.Separation.Certain):
		// The file says how to form the cluster, and has the commands of the rehearsal.
	case u.blockedCall() != nil:
		return u.blockedCall().Error()
	case f != nil:
		if !generated && failed == nil && !u.found.CutShort {
			return "" // an exit at the final restart may be due to the arguments, and is left to the scenarios
		}
		if _, cause := ExplainFailure(f); generated || failed == nil || u.crashed(f) {
			return cause.Error()
		}
	case failed == nil:
	case generated && u.servedAt > 0:
		return "the replicas do not agree"
	case generated:
		return Disproof(failed) // it has the answer of the harness
	case !u.symptoms.received && u.respondedToWrite():
		return u.uncaught((*exception.Exception).OfCode)
	default:
		return u.stall()
	}
	return ""
}

// blockedCall returns the deadlock at which a lab's monitor has stopped the trial, or nil.
func (u *Trial) blockedCall() *failure.Error {
	f := u.world.Failure()
	if f == nil {
		return nil
	}
	blocked, _ := errors.AsType[*failure.Error](f.Err)
	return blocked
}

// crashed reports whether an exit is the server's own doing. Until Raft's messages arrive, a wrong address or argument
// is as likely, and until a leader has reached all nodes, the server may have chosen to reject its settings.
func (u *Trial) crashed(f *sim.Failure) bool {
	const abortSignal = 6
	exit, ok := errors.AsType[*native.ExitError](f.Err)
	if ok && !u.symptoms.received {
		e := exception.Parse(exit.Stack())
		return e != nil && e.OfCode()
	}
	return ok && (u.stopwatch.followed(0) || exit.Panicked() || exit.Accidental() ||
		exit.Exit.Signal == abortSignal || signature.Fatal(exit.Stack(), exit.Error()))
}

// stall describes a stall that the messages show, or returns "". A wrong address keeps messages from arriving, and a
// wrong client leaves a leader that commits all its entries, so neither has these signs.
func (u *Trial) stall() string {
	const patience = 4 // election timeouts
	c, w, s := &u.consensus, &u.stopwatch, &u.symptoms
	if !s.received || u.undecoded() != nil {
		return ""
	}
	recently, led := u.world.Now()-patience*max(u.electionMax(), s.firstCampaign), w.followed(0)
	switch {
	case led && c.leaders >= unstableLeaders:
		return c.missingStep()
	case led && len(s.uncommitted) > 1 && s.uncommitted[1].at < recently: // a commit index may be one too low
		return "a leader has sent entries, but does not commit them"
	case led && !w.followed(recently) && (w.lastCampaign > recently || u.leavesUnanswered()):
		return "a leader was elected, but its messages have stopped"
	case c.leaders == 0 && c.granted > 0 && w.lastCampaign > recently && u.cluster.Obstacles() == "":
		return c.missingStep()
	case u.leavesUnanswered() && (s.carried && u.interpretsResponses() || u.respondedToWrite()):
		return "a node takes a write, but does not complete it"
	}
	// Under a leader that has logged no write, the client's request may be malformed.
	if !w.followed(recently) || s.carried && u.writesFail() {
		return u.uncaught(func(e *exception.Exception) bool { return !e.OfConnection() })
	}
	return ""
}

// uncaught describes the first exception that has ended a thread and meets a condition, or returns "".
func (u *Trial) uncaught(meets func(*exception.Exception) bool) string {
	for _, n := range u.Nodes() {
		for _, e := range n.Uncaught() {
			if meets(e.Exception) {
				return fmt.Sprintf("%v logs an uncaught %v", n.ID, e.Exception)
			}
		}
	}
	return ""
}

// gaveUp matches the response of a server that has waited in vain. It cannot be a success that the file misreads.
var gaveUp = regexp.MustCompile(`(?i)timed?[ _-]?out|deadline`)

// leavesUnanswered reports whether a node has let its latest write time out, without sending part of a response.
func (u *Trial) leavesUnanswered() bool {
	return slices.ContainsFunc(u.Nodes(), func(n *server.Node) bool {
		p := u.client.Latest[n.ID]
		response, responded := errors.AsType[*serverclient.ResponseError](p.Err)
		return u.writesFail() && len(n.Unfinished()) == 0 &&
			(errors.Is(p.Err, workload.ErrUnanswered) || responded && (gaveUp.Match(response.Body) || u.cameLate(p)))
	})
}

// cameLate reports whether an error has come long after the commit of its write. A success comes with the commit.
func (u *Trial) cameLate(p workload.Problem) bool {
	const late = 750 * time.Millisecond
	return slices.ContainsFunc(u.symptoms.commits, func(c [2]time.Duration) bool {
		return c[0] >= p.Sent && c[1]+late <= p.Ended
	})
}

// writesFail reports whether the latest attempt has ended at a write on every node.
func (u *Trial) writesFail() bool {
	return !u.client.Done() &&
		!slices.ContainsFunc(u.Nodes(), func(n *server.Node) bool { return u.client.Latest[n.ID].Step != "write" })
}

// respondedToWrite reports whether a node has responded to a write, which shows that the requests are complete.
func (u *Trial) respondedToWrite() bool {
	return slices.ContainsFunc(u.exchanges, func(e *Exchange) bool {
		return e.Accepted() || e.Raw != nil && !gaveUp.Match(e.Raw.Body)
	})
}

// salvage completes the profile of a cluster that has never worked, from the messages so far.
func (u *Trial) salvage() error {
	found := u.found
	found.Operations = u.client.Have
	if !u.client.Done() { // a client shows that it lacks an operation only when that is tried
		found.Operations &= capability.Writes | capability.Reads
		if u.file.Client.Command != nil {
			found.Operations &= capability.Writes
		}
	}
	u.noteAssumedTimeout()
	first := u.symptoms.firstCampaign - found.Timing.Startup
	if found.AssumedTimeouts && first > found.Timing.ElectionMax {
		found.Timing = estimate(found.Timing, []time.Duration{first}, 0)
	}
	found.Ready, found.Unstable = cmp.Or(u.followedAt, u.symptoms.firstCampaign), 0
	generated, _ := u.desc.Monitored()
	found.Digests = generated && u.file.Digest != nil
	u.cluster.NoteHosts()
	err := errors.Join(u.cluster.CollectBytecode(), u.fixProtocol())
	found.Details = slices.Clone(found.Summary) // advice on the server file would only distract
	return err
}
