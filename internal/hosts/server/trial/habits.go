package trial

import (
	"cmp"
	"time"

	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// This file sets up the situations in which package mapping can tell a habit of an implementation from a bug.

const (
	// idleHeartbeats is the length of the idle period, in which each number of a heartbeat should stay the same.
	idleHeartbeats = 4
	// quietAttempts bounds the wait for a log that may grow without clients.
	quietAttempts = 3
)

// ReplicationTime is the time within which a leader sends a new entry, or a new commit index.
func (u *Trial) ReplicationTime() time.Duration {
	return 2*cmp.Or(u.heartbeat, u.found.Timing.Heartbeat) + StartupPoll
}

// awaitQuietLog waits until the leader has sent no new entry for a while. It reports false if that does not happen, or
// if messages are not decoded.
func (u *Trial) awaitQuietLog() bool {
	for attempt := 0; attempt < quietAttempts && u.undecoded() == nil; attempt++ {
		before := len(u.entries)
		if u.RunFor(u.ReplicationTime()) && len(u.entries) == before {
			return true
		}
	}
	return false
}

// observeIdleCluster shows the mapper a cluster in which every follower has the whole log, and all of it is committed.
// It returns an error if wire.fields makes that cluster look broken.
func (u *Trial) observeIdleCluster() error {
	if u.undecoded() != nil || !u.decoder.Mapper().Learns() || !u.awaitQuietLog() {
		return nil
	}
	w, mapper := &u.stopwatch, u.decoder.Mapper()
	begun, entries := u.world.Now(), len(u.entries)
	mapper.MarkIdle()
	u.RunFor(idleHeartbeats*u.heartbeat + StartupPoll)
	if len(u.entries) > entries || w.lastCampaign >= begun || !w.followed(begun) {
		return nil
	}
	mapper.MarkSettled(u.writes)
	if err := mapper.VerifyFields(); err != nil {
		return u.errorf("the server file of %s does not fit its messages: %w", u.file.Name.Text, err)
	}
	return nil
}

// testCommitNumbering writes while the followers' acknowledgements are held, if the commit index seems to be a length.
// A leader that means an index by that number has committed the next entry in advance, and answers at once.
func (u *Trial) testCommitNumbering() {
	if u.undecoded() != nil || u.writes == 0 {
		return
	}
	vocabulary, err := u.decoder.Mapper().Vocabulary()
	if err != nil || vocabulary.Dialect().Untested&wire.CommitIsLength == 0 {
		return
	}
	w, begun := &u.stopwatch, u.world.Now()
	if !u.await(func() bool { return w.followed(max(begun, w.lastCampaign)) }) || !u.awaitQuietLog() {
		return
	}
	var holds []sim.CutID
	for id := raftdef.NodeID(1); id <= w.nodes; id++ {
		if id != w.leader {
			holds = append(holds, u.world.HoldSome(id, w.leader, wire.AppendReply.String()))
		}
	}
	before := len(u.entries)
	write := u.request(w.leader, u.NewWrite())
	sent := u.Within(u.ReplicationTime(), func() bool { return len(u.entries) > before })
	if sent && u.RunFor(u.ReplicationTime()) && !write.Accepted() {
		u.decoder.Mapper().MarkWaitsForAcks()
	}
	for _, hold := range holds {
		u.world.Undo(hold)
	}
	u.Within(RequestTimeout, write.Answered)
}

// testCodes replaces the leader until the mapper has confirmed or refuted the codes that replies have instead of a
// boolean. The elections that were timed are often enough. Of more elections than nodes, one node must win two.
func (u *Trial) testCodes() {
	w := &u.stopwatch
	for range w.nodes + 1 {
		if u.undecoded() != nil || !u.decoder.Mapper().NeedsAnotherLeader() || !u.replaceLeader() {
			return
		}
		// Heartbeats may be messages of their own. The second append shows the effect of the reply to the first.
		for range min(u.writes, 2) {
			u.call(w.leader, u.NewWrite())
			u.RunFor(u.ReplicationTime())
		}
		u.RunFor(u.ReplicationTime())
	}
}

// replaceLeader isolates the leader until it has a successor, and reports whether a later term has had a leader.
func (u *Trial) replaceLeader() bool {
	w := &u.stopwatch
	awaitFollowers := func() {
		begun := u.world.Now()
		u.await(func() bool { return w.followed(max(begun, w.lastCampaign)) })
	}
	term := w.term
	awaitFollowers()
	leader := w.leader
	u.decoder.Mapper().MarkFault()
	var cuts []sim.CutID
	for id := raftdef.NodeID(1); id <= w.nodes; id++ {
		if id != leader {
			cuts = append(cuts, u.world.Cut(leader, id), u.world.Cut(id, leader))
		}
	}
	u.await(func() bool { return w.leader != leader })
	for _, cut := range cuts {
		u.world.Undo(cut)
	}
	awaitFollowers()
	return w.term > term
}
