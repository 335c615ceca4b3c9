package server

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/model/assertion"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/operator"
	"raftsim/internal/model/script"
	"raftsim/internal/util/glob"
	"raftsim/raft"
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

// rehearsal is the last part of the start-up check. It tries the operator's keys of the server file, where a mistake
// would otherwise mean that nothing is exercised. It also collects the landmarks at which generated faults aim.
type rehearsal struct {
	*driver
	landmarks
}

// borrowDigest takes the digest of a built-in server for a file that runs the same program and has none. The start-up
// check drops it unless it works.
func (s *server) borrowDigest() error {
	for _, name := range serverfile.BuiltinNames() {
		src, _ := serverfile.Builtin(name)
		builtin, err := serverfile.Parse(name, src)
		if err != nil {
			return err
		}
		portable := !slices.ContainsFunc(builtin.Digest, func(s serverfile.Step) bool { return s.Command != nil })
		if s.Digest == nil && portable && builtin.Command[0].Text == filepath.Base(s.programs.Main()) {
			s.Digest, s.digestFrom = builtin.Digest, name
		}
	}
	return nil
}

// rehearse returns an error if one of the operator's keys does not work.
func (u *startup) rehearse() error {
	r := &rehearsal{driver: u.driver}
	for id := raft.NodeID(1); int(id) <= u.StartupNodes(); id++ {
		r.observe(u.cluster.nodes[id])
	}
	r.observeAssertions()
	if err := r.tryDigest(); err != nil {
		return r.failed(err)
	}
	r.serve()
	for _, name := range u.ActionNames() {
		if err := r.tryAction(name); err != nil {
			return r.failed(err)
		}
	}
	if err := r.tryRestart(); err != nil {
		return r.failed(err)
	}
	r.noteUnmatchedRot()
	r.addUnreachedAssertions()
	u.found.Landmarks = r.marks
	if f := u.world.Failure(); f != nil && f.Kind == sim.FailureTestbed {
		u.found.CutShort = true
	}
	return nil
}

// failed prefers the reason why the simulation has stopped, if it has.
func (r *rehearsal) failed(err error) error {
	if r.ctx.Err() != nil {
		return r.interrupted()
	}
	if f := r.world.Failure(); f != nil {
		output, cause := explainFailure(f)
		err = fmt.Errorf("%w: %w%s", err, cause, output)
	}
	return r.broken(err)
}

func (r *rehearsal) observe(n *node) {
	n.Observe(func(o operator.Occurrence) { r.add(n.ID, o) })
}

func (r *rehearsal) ledger() *assertion.Ledger {
	return r.world.Resource().(assertion.Source).Assertions()
}

func (r *rehearsal) observeAssertions() {
	r.ledger().Listen(func(e *assertion.Event) {
		if e.Node != raft.None {
			r.add(e.Node, operator.Occurrence{Event: script.EventAssertion, Text: e.Message})
		}
	})
}

// addUnreachedAssertions adds the assertions that the programs have declared, which often mark their rare paths.
func (r *rehearsal) addUnreachedAssertions() {
	r.enter(capability.PhaseServing, "", raft.None)
	for _, tally := range r.ledger().Summary().Tallies {
		if tally.Reached == 0 && tally.Type != assertion.Unreachable {
			r.add(1, operator.Occurrence{Event: script.EventAssertion, Text: tally.Message})
		}
	}
}

// noteUnmatchedRot names the patterns of rot that may be misspelled. That is no error, because some files, such as
// snapshots, appear only in longer runs.
func (r *rehearsal) noteUnmatchedRot() {
	for _, pattern := range r.Rot {
		matched := false
		for id := raft.NodeID(1); int(id) <= r.StartupNodes(); id++ {
			r.world.RotFile(id, func(name string) bool {
				matched = matched || glob.Match(pattern.Text, name)
				return false // damage nothing
			})
		}
		if !matched {
			r.notef("the rot pattern %q (line %d) matches no file in the start-up check, so it may damage nothing",
				pattern.Text, pattern.Line)
		}
	}
}

// patience is how long the cluster may need to recover.
func (r *rehearsal) patience() time.Duration {
	timing := r.found.Timing
	return measureLimit + timing.Startup + 4*timing.ElectionMax
}

// write sends a few requests, and reports whether they succeeded.
func (r *rehearsal) write() bool {
	return r.within(r.patience(), r.startTrial(r.found.Operations&capability.Writes).Done)
}

// serve records the landmarks of a few writes, and reports whether they succeeded.
func (r *rehearsal) serve() bool {
	r.enter(capability.PhaseServing, "", raft.None)
	served := r.write()
	r.runFor(startupPoll)
	r.enter("", "", raft.None)
	return served
}

// tryAction runs an action on one node after the other until it succeeds, since only the leader may accept it.
func (r *rehearsal) tryAction(name string) error {
	err := errors.New("it did not end")
	for attempt := 0; attempt < 2*r.StartupNodes() && r.runFor(time.Duration(attempt)*startupPoll); attempt++ {
		id, earlier, ended := raft.NodeID(1+attempt%r.StartupNodes()), r.landmarks, false
		r.enter(capability.PhaseAction, name, id)
		r.cluster.nodes[id].Run(name, func(outcome error) { err, ended = outcome, true })
		if r.within(time.Duration(len(r.Actions[name])+1)*commandTimeout, func() bool { return ended }) && err == nil &&
			r.runFor(actionAftermath) {
			r.serve() // some actions need a new write before they have work to do
			return nil
		}
		r.landmarks = earlier // forgets the landmarks that this attempt has added
	}
	if line := r.Actions[name][0].Line; !r.world.Stopped() {
		return fmt.Errorf("the action %s (line %d) fails on every node: %w", name, line, err)
	}
	return fmt.Errorf("during the action %s", name)
}

func (r *rehearsal) tryDigest() error {
	if r.Digest == nil {
		return nil
	}
	switch err := r.compareDigests(); {
	case r.digestFrom != "" && (err == nil || errors.Is(err, errDigestsDiffer)): // it is known to be valid
		r.notef("replicas are compared with the digest of the built-in %s", r.digestFrom)
	case r.digestFrom != "":
		return nil
	case err != nil:
		return fmt.Errorf("the digest (line %d) %w", r.Digest[0].Line, err)
	}
	r.found.Digests = true
	return nil
}

// compareDigests returns an error unless all nodes come to report the same digest.
func (r *rehearsal) compareDigests() (err error) {
	for attempt := range digestAttempts {
		var digests []operator.Digest
		err = nil
		for id := raft.NodeID(1); int(id) <= r.StartupNodes() && err == nil; id++ {
			ended := false
			r.cluster.nodes[id].Digest(func(digest operator.Digest, failure error) {
				if digests, ended = append(digests, digest), true; failure != nil {
					err = fmt.Errorf("fails on %v: %w", id, failure)
				}
			})
			if !r.within(time.Duration(len(r.Digest)+1)*commandTimeout, func() bool { return ended }) {
				return fmt.Errorf("does not end on %v", id)
			}
		}
		if i := slices.IndexFunc(digests, func(d operator.Digest) bool { return d != digests[0] }); err == nil && i >= 0 {
			err = fmt.Errorf("%w, where n1 has %v and n%d has %v; either it covers more than replicated data, "+
				"or the replicas have diverged", errDigestsDiffer, digests[0], i+1, digests[i])
		}
		if err == nil || !r.runFor(startupPoll<<attempt) {
			return err
		}
	}
	return err
}

// tryRestart stops and starts a node, with the upgrade command if there is one. It returns an error only for that
// command: a server that does not survive a plain restart is left for the scenarios to find.
func (r *rehearsal) tryRestart() error {
	if r.skips(subject.FaultCrash) || r.Upgrade == nil && r.skips(subject.FaultStop) {
		return nil
	}
	id := raft.NodeID(r.StartupNodes())
	if id == r.stopwatch.leader && id > 1 {
		id--
	}
	old, stopped := r.cluster.nodes[id], false
	ports := min(len(old.listening()), 1)
	r.enter(capability.PhaseStop, "", id)
	grace := old.Stop(func() { stopped = true })
	if r.within(grace+time.Second, func() bool { return stopped }); r.world.Stopped() {
		return nil
	}
	r.world.ShutDown(id)
	r.options.SnapshotEvery = rehearsalSnapshotEvery
	r.booted = func(n *node) {
		if r.observe(n); r.Upgrade != nil {
			n.UseUpgrade()
		}
	}
	r.enter(capability.PhaseRecover, "", id)
	r.world.Restart(id)
	listens := func() bool { return r.cluster.nodes[id] != old && len(r.cluster.nodes[id].listening()) >= ports }
	works := r.within(r.patience(), listens) && r.runFor(actionAftermath)
	for range 3 {
		if !r.serve() {
			break // each further attempt would wait for more than a virtual minute
		}
	}
	if r.Upgrade == nil {
		return nil
	}
	if !works || !r.write() || r.world.Stopped() {
		return fmt.Errorf("%v does not come back with the upgrade command", id)
	}
	if r.found.Digests && r.digestFrom == "" {
		if err := r.compareDigests(); err != nil {
			return fmt.Errorf("after the upgrade of %v, the digest %w", id, err)
		}
	}
	return nil
}
