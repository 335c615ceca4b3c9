package trial

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"raftsim/internal/hosts/server"
	"raftsim/internal/model/assertion"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/operator"
	"raftsim/internal/model/script"
	"raftsim/internal/util/glob"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

const (
	// rehearsalSnapshotEvery makes a restarted node take snapshots within a few writes.
	rehearsalSnapshotEvery = 4
	// actionAftermath is how long an action's work may continue in the background.
	actionAftermath = 300 * time.Millisecond
	// digestAttempts are made at intervals of startupPoll, doubling.
	digestAttempts = 7
)

var errDigestsDiffer = errors.New("differs in an idle cluster")

// lagError describes a replica whose digest stays at a lower index than another's.
type lagError string

func (e lagError) Error() string { return string(e) }

// rehearsal is the last part of the start-up check. It tries the operator's keys of the server file, where a mistake
// would otherwise mean that nothing is exercised. It also collects the landmarks at which generated faults aim.
type rehearsal struct {
	trial     *Trial
	landmarks landmarks
}

// rehearse returns an error if one of the operator's keys does not work.
func (u *Trial) rehearse() error {
	r := &rehearsal{trial: u}
	for id := raftdef.NodeID(1); int(id) <= u.file.StartupNodes(); id++ {
		r.observe(u.cluster.Node(id))
	}
	r.observeAssertions()
	if err := r.tryDigest(); err != nil {
		return r.failed(err)
	}
	r.serve()
	for _, name := range u.file.ActionNames() {
		if err := r.tryAction(name); err != nil {
			return r.failed(err)
		}
	}
	if err := r.tryRestart(); err != nil {
		return r.failed(err)
	}
	r.noteUnmatchedRot()
	r.addUnreachedAssertions()
	u.found.Landmarks = r.landmarks.marks
	if f := u.world.Failure(); f != nil && f.Kind == sim.FailureTestbed {
		u.found.CutShort = true
	}
	return nil
}

// failed prefers the reason why the simulation has stopped, if it has.
func (r *rehearsal) failed(err error) error {
	if r.trial.ctx.Err() != nil {
		return r.trial.Interrupted()
	}
	if f := r.trial.world.Failure(); f != nil {
		output, cause := ExplainFailure(f)
		err = fmt.Errorf("%w: %w%s", err, cause, output)
	}
	return r.trial.Broken(err)
}

func (r *rehearsal) observe(n *server.Node) {
	n.Observe(func(o operator.Occurrence) { r.landmarks.add(n.ID, o) })
}

func (r *rehearsal) ledger() *assertion.Ledger {
	return r.trial.world.Resource().(assertion.Source).Assertions()
}

func (r *rehearsal) observeAssertions() {
	r.ledger().Listen(func(e *assertion.Event) {
		if e.Node != raftdef.None {
			r.landmarks.add(e.Node, operator.Occurrence{Event: script.EventAssertion, Text: e.Message})
		}
	})
}

// addUnreachedAssertions adds the assertions that the programs have declared, which often mark their rare paths.
func (r *rehearsal) addUnreachedAssertions() {
	r.landmarks.enter(capability.PhaseServing, "", raftdef.None)
	for _, tally := range r.ledger().Summary().Tallies {
		if tally.Reached == 0 && tally.Type != assertion.Unreachable {
			r.landmarks.add(1, operator.Occurrence{Event: script.EventAssertion, Text: tally.Message})
		}
	}
}

// noteUnmatchedRot names the patterns of rot that may be misspelled. That is no error, because some files, such as
// snapshots, appear only in longer runs.
func (r *rehearsal) noteUnmatchedRot() {
	for _, pattern := range r.trial.file.Rot {
		matched := false
		for id := raftdef.NodeID(1); int(id) <= r.trial.file.StartupNodes(); id++ {
			r.trial.world.RotFile(id, func(name string) bool {
				matched = matched || glob.Match(pattern.Text, name)
				return false // damage nothing
			})
		}
		if !matched {
			r.trial.found.Notef("the rot pattern %q (line %d) matches no file in the start-up check, so it may damage nothing",
				pattern.Text, pattern.Line)
		}
	}
}

// patience is how long the cluster may need to recover.
func (r *rehearsal) patience() time.Duration {
	timing := r.trial.found.Timing
	return MeasureLimit + timing.Startup + 4*timing.ElectionMax
}

// write sends a few requests, and reports whether they succeeded.
func (r *rehearsal) write() bool {
	return r.trial.Within(r.patience(), r.trial.startTrial(r.trial.found.Operations&capability.Writes).Done)
}

// serve records the landmarks of a few writes, and reports whether they succeeded.
func (r *rehearsal) serve() bool {
	r.landmarks.enter(capability.PhaseServing, "", raftdef.None)
	served := r.write()
	r.trial.RunFor(StartupPoll)
	r.landmarks.enter("", "", raftdef.None)
	return served
}

// tryAction runs an action on one node after the other until it succeeds, since only the leader may accept it.
func (r *rehearsal) tryAction(name string) error {
	err := errors.New("it did not end")
	nodes, limit := r.trial.file.StartupNodes(), time.Duration(len(r.trial.file.Actions[name])+1)*server.CommandTimeout
	for attempt := 0; attempt < 2*nodes && r.trial.RunFor(time.Duration(attempt)*StartupPoll); attempt++ {
		id, earlier, ended := raftdef.NodeID(1+attempt%nodes), r.landmarks, false
		r.landmarks.enter(capability.PhaseAction, name, id)
		r.trial.cluster.Node(id).Run(name, func(outcome error) { err, ended = outcome, true })
		if r.trial.Within(limit, func() bool { return ended }) && err == nil && r.trial.RunFor(actionAftermath) {
			r.serve() // some actions need a new write before they have work to do
			return nil
		}
		r.landmarks = earlier // forgets the landmarks that this attempt has added
	}
	if line := r.trial.file.Actions[name][0].Line; !r.trial.world.Stopped() {
		return fmt.Errorf("the action %s (line %d) fails on every node: %w", name, line, err)
	}
	return fmt.Errorf("during the action %s", name)
}

func (r *rehearsal) tryDigest() error {
	if r.trial.file.Digest == nil {
		return nil
	}
	err := r.compareDigests()
	lag, lags := errors.AsType[lagError](err)
	generated, early := r.trial.desc.Monitored()
	switch from := r.trial.desc.BorrowedDigest(); {
	case lags && generated && early == nil && !r.trial.world.Stopped():
		// The digest is raftsim's own, so the bug is the subject's. A scenario can explain and replay it.
		r.trial.found.Notef("warning: in the start-up check, %v, although the cluster is idle", lag)
	case from != "" && (err == nil || errors.Is(err, errDigestsDiffer)): // it is known to be valid
		r.trial.found.Notef("replicas are compared with the digest of the built-in %s", from)
	case from != "":
		return nil
	case err != nil:
		return fmt.Errorf("the digest (line %d) %w", r.trial.file.Digest[0].Line, err)
	}
	r.trial.found.Digests = true
	return nil
}

// compareDigests returns an error unless all nodes come to report the same digest.
func (r *rehearsal) compareDigests() (err error) {
	for attempt := range digestAttempts {
		var digests []operator.Digest
		err = nil
		for id := raftdef.NodeID(1); int(id) <= r.trial.file.StartupNodes() && err == nil; id++ {
			ended := false
			r.trial.cluster.Node(id).Digest(func(digest operator.Digest, failure error) {
				if digests, ended = append(digests, digest), true; failure != nil {
					err = fmt.Errorf("fails on %v: %w", id, failure)
				}
			})
			if !r.trial.Within(time.Duration(len(r.trial.file.Digest)+1)*server.CommandTimeout, func() bool { return ended }) {
				return fmt.Errorf("does not end on %v", id)
			}
		}
		if err == nil {
			err = disagreement(digests)
		}
		if err == nil || !r.trial.RunFor(StartupPoll<<attempt) {
			return err
		}
	}
	return err
}

// disagreement compares the digests of n1, n2 and so on. Only hashes for the same index can show diverged replicas.
func disagreement(digests []operator.Digest) error {
	behind, ahead := 0, 0
	for i, d := range digests {
		k := slices.IndexFunc(digests, func(o operator.Digest) bool { return o.Index == d.Index && o.Hash != d.Hash })
		if k >= 0 {
			return fmt.Errorf("%w, where n%d has %v and n%d has %v; either it covers more than replicated data, "+
				"or the replicas have diverged, as they do if applying an entry (Apply) uses a clock, a random number "+
				"or the order of a map", errDigestsDiffer, i+1, d, k+1, digests[k])
		}
		if d.Index < digests[behind].Index {
			behind = i
		}
		if d.Index > digests[ahead].Index {
			ahead = i
		}
	}
	if behind == ahead {
		return nil
	}
	lag := lagError(fmt.Sprintf("n%d stays at index %d while n%d is at %d",
		behind+1, digests[behind].Index, ahead+1, digests[ahead].Index))
	return fmt.Errorf("%w, where %w; either that is not the applied index, or the node does not catch up. "+
		"To test the server anyway, remove the digest", errDigestsDiffer, lag)
}

// tryRestart stops and starts a node, with the upgrade command if there is one. It returns an error only for that
// command: a server that does not survive a plain restart is left for the scenarios to find.
func (r *rehearsal) tryRestart() error {
	if c := r.trial.cluster; c.Skips(subject.FaultCrash) || r.trial.file.Upgrade == nil && c.Skips(subject.FaultStop) {
		return nil
	}
	id := raftdef.NodeID(r.trial.file.StartupNodes())
	if id == r.trial.stopwatch.leader && id > 1 {
		id--
	}
	old, stopped := r.trial.cluster.Node(id), false
	ports := min(len(old.Listening()), 1)
	r.landmarks.enter(capability.PhaseStop, "", id)
	grace := old.Stop(func() { stopped = true })
	if r.trial.Within(grace+time.Second, func() bool { return stopped }); r.trial.world.Stopped() {
		return nil
	}
	r.trial.world.ShutDown(id)
	r.trial.options.SnapshotEvery = rehearsalSnapshotEvery
	r.trial.booted = func(n *server.Node) {
		if r.observe(n); r.trial.file.Upgrade != nil {
			n.UseUpgrade()
		}
	}
	r.landmarks.enter(capability.PhaseRecover, "", id)
	r.trial.world.Restart(id)
	listens := func() bool {
		return r.trial.cluster.Node(id) != old && len(r.trial.cluster.Node(id).Listening()) >= ports
	}
	works := r.trial.Within(r.patience(), listens) && r.trial.RunFor(actionAftermath)
	for range 3 {
		if !r.serve() {
			break // each further attempt would wait for more than a virtual minute
		}
	}
	if r.trial.file.Upgrade == nil {
		return nil
	}
	if !works || !r.write() || r.trial.world.Stopped() {
		return fmt.Errorf("%v does not come back with the upgrade command", id)
	}
	if r.trial.found.Digests && r.trial.desc.BorrowedDigest() == "" {
		if err := r.compareDigests(); err != nil {
			return fmt.Errorf("after the upgrade of %v, the digest %w", id, err)
		}
	}
	return nil
}
