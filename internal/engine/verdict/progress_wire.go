package verdict

import (
	"slices"
	"time"

	"raftsim/internal/engine/observe"
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// target is the end of a leader's log when it was first seen to lead during a wait. Followers must reach that entry,
// because the end itself may keep moving.
type target struct {
	term      raftdef.Term
	index     raftdef.Index
	entryTerm raftdef.Term
}

// onWire reports whether messages are the best evidence of progress. A sole voter sends none.
func (p *progress) onWire() bool {
	w := p.r.watch
	if len(p.nodes) < 2 || w.Capabilities().Has(capability.Logs) {
		return false
	}
	_, ok := w.Wire(p.nodes[0])
	return ok
}

func (p *progress) wire(id raftdef.NodeID) observe.WireState {
	s, _ := p.r.watch.Wire(id)
	return s
}

// logsHidden reports whether neither state nor messages show how far the followers have come.
func (p *progress) logsHidden() bool {
	return !p.r.watch.Capabilities().Has(capability.Logs) && !(p.onWire() && p.wire(p.nodes[0]).IndexesKnown)
}

// lastIndex returns the end of a node's log, as far as it is known.
func (p *progress) lastIndex(id raftdef.NodeID) raftdef.Index {
	s := p.wire(id)
	return max(p.r.watch.Node(id).Seen.LastIndex, s.Last, s.Acked)
}

// wireLeader returns the node that has sent messages as the leader of the highest term since the wait began, or
// [raftdef.None].
func (p *progress) wireLeader() raftdef.NodeID {
	leader := raftdef.None
	for _, id := range p.possibleLeaders() {
		if s := p.wire(id); s.LedAt > p.begun && (leader == raftdef.None || s.Term > p.wire(leader).Term) {
			leader = id
		}
	}
	return leader
}

// wireStall checks the messages since the wait began: a leader's appends must be accepted by all of its followers, up
// to the end of its log.
func (p *progress) wireStall() stall {
	leader := p.wireLeader()
	if leader == raftdef.None {
		kind := stuckNoCampaign
		campaigns := func(id raftdef.NodeID) bool { return p.wire(id).CampaignedAt > p.begun }
		if slices.ContainsFunc(p.possibleLeaders(), campaigns) {
			kind = stuckNoWinner
		}
		if p.r.watch.Elections > p.elections {
			kind = stuckUnstable
		}
		return stall{kind: kind, symptom: noneLeading}
	}
	led := p.wire(leader)
	if p.target.term != led.Term {
		p.target = target{led.Term, led.Last, led.LastTerm}
	}
	f := failure.Fields{Peer: leader, Term: led.Term, OtherIndex: led.Commit, OtherLast: p.target.index}
	var stalls []stall
	for _, n := range p.followers(p.r.watch.Node(leader)) {
		if s := p.followerStall(n.ID, f); s.kind != nil {
			stalls = append(stalls, s)
		} else {
			p.caughtUpAt[n.ID] = p.r.Now()
		}
	}
	if len(stalls) > 0 {
		return p.foremost(stalls)
	}
	// A leader cannot commit entries of earlier terms alone.
	if p.target.entryTerm == led.Term && observe.Uncommitted(led, p.target.index) {
		if led.LedAt-led.AnnouncedAt > p.r.scenario.Cluster.ElectionTimeout.Max {
			p.exempt(exemptCommitHidden)
			return stall{}
		}
		return stall{stuckUncommitted, uncommitted, f}
	}
	return stall{}
}

// followerStall is the part of [progress.wireStall] for one node. f describes the leader.
func (p *progress) followerStall(id raftdef.NodeID, f failure.Fields) stall {
	led := p.wire(f.Peer)
	s := p.wire(id)
	f.Node, f.Last = id, s.Acked
	behind := led.IndexesKnown && s.Acked < p.target.index
	if behind && s.AckUnknown && s.AckedAt > max(p.begun, s.RejectedAt) {
		behind = false
		p.exempt(exemptHidden)
	}
	// A snapshot may cover the target. A node that keeps installing it instead of later entries has not caught up.
	loops := s.Snapshot.Repeats >= resentSnapshots && led.IndexesKnown && !s.AckUnknown && s.Acked < led.Last
	lags, plain := (behind || loops) && s.Term == led.Term, p.appendStall(f, behind)
	switch loop := p.snapshotStall(f); {
	case id == f.Peer:
		return stall{}
	case lags && loop.kind != nil:
		return loop.formerly(plain.kind)
	case !s.RepliesKnown:
		p.exempt(exemptHidden)
	case lags && s.Snapshot.Copies > resentSnapshots && s.Acked < s.Snapshot.Index:
		return plain.formerly(stuckNoSnapshot)
	}
	return plain
}

// appendStall returns the stall that a follower's replies show, regardless of snapshots.
func (p *progress) appendStall(f failure.Fields, behind bool) stall {
	switch led, s := p.wire(f.Peer), p.wire(f.Node); {
	case !s.RepliesKnown:
	case s.Term > led.Term && led.IgnoredTerm > 0:
		f.OtherTerm = led.IgnoredTerm
		return stall{stuckDeposed, notFollowing, f}.formerly(stuckNotFollowing)
	case s.Term != led.Term || max(s.AckedAt, s.RejectedAt) <= p.begun:
		return stall{stuckNotFollowing, silence(s, led.Term), f}
	case s.RejectedAt > p.begun && behind && s.AckedAt-s.RejectedAt > s.RejectedAt-p.begun:
		return stall{stuckRejecting, rejectedOnce, f} // it has only accepted appends for most of the wait
	case s.RejectedAt > p.begun && (behind || s.AckedAt <= p.begun && !(p.idle && led.IndexesKnown)):
		return stall{stuckRejecting, rejectsAppends, f}
	case behind:
		return stall{stuckBehind, notCaughtUp, f}
	}
	return stall{}
}

// silence returns the symptom of a node that has not answered the leader of a term during a wait. One that has accepted
// that leader before may well still follow it.
func silence(s observe.WireState, term raftdef.Term) string {
	switch {
	case s.Term != term || s.AckedAt <= s.CampaignedAt:
		return notFollowing
	case s.HeardAt > max(s.AckedAt, s.RejectedAt):
		return notAnswering
	}
	return notContacted
}

// testRejectedHeartbeats adds a client if a follower that has the leader's whole log rejects its heartbeats. Some Rafts
// never set success in the reply to an empty append, so only a write shows whether that follower is stuck.
func (p *progress) testRejectedHeartbeats() {
	if p.probe != nil || p.idle || !p.onWire() {
		return
	}
	if s := p.wireStall(); s.kind == stuckRejecting && s.fields.Last >= s.fields.OtherLast && p.clientObstacle() == "" {
		p.probe = p.r.play.Workload().Probe(p.nodes)
	}
}

// slowBacklogRounds is how long a cluster may take for each step through a backlog, in rounds.
const slowBacklogRounds = 4

// slowBacklog extends a wait while the messages show that a backlog is shrinking. Some servers replicate or commit one
// entry per tick of a timer that is unrelated to their heartbeat, and a leader may search for a follower's last
// matching entry one round trip at a time (Raft paper §5.3). Both are slow, but no stall.
type slowBacklog struct {
	p *progress
	// shortest is the shortest log's end, done its sum with the commit index, and limit the longest wait.
	shortest, done raftdef.Index
	limit          time.Duration
	// previous holds each node's state at the last look, by ID.
	previous [sim.MaxNodes + 1]observe.WireState
}

func (p *progress) newSlowBacklog() slowBacklog {
	shortest := p.shortestLog()
	return slowBacklog{p: p, shortest: shortest, done: p.r.watch.Commit + shortest, limit: (1 + maxExtensions) * p.within}
}

func (b *slowBacklog) extend() {
	p, r := b.p, b.p.r
	if !p.onWire() {
		return
	}
	shortest := p.shortestLog()
	done := r.watch.Commit + shortest
	// Commits say nothing about a follower that rejects appends.
	catchingUp := b.searchNarrowed() || shortest > b.shortest
	if done <= b.done && !catchingUp {
		return
	}
	b.done, b.shortest = max(b.done, done), max(b.shortest, shortest)
	needed := min(r.Now()-p.begun+slowBacklogRounds*p.round(p.nodes, p.latency(p.nodes)), b.limit)
	kind := p.stall().kind
	slow := kind == stuckUncommitted || kind == stuckBehind || kind == stuckNoSnapshot
	// Commits beyond the target are no part of the backlog. A log that grows by itself would extend every wait.
	slow = slow && (catchingUp || r.watch.Commit <= p.target.index)
	if needed > p.within && (slow || catchingUp && kind == stuckRejecting) {
		p.within = needed
		p.exempt(exemptBacklog)
	}
}

// searchNarrowed reports whether a node has rejected an earlier position of the same leader since the last call, or
// has ended the search by accepting entries.
func (b *slowBacklog) searchNarrowed() (narrowed bool) {
	for _, id := range b.p.nodes {
		was, is := b.previous[id], b.p.wire(id)
		narrowed = narrowed || is.Term == was.Term && is.LowestRejected < was.LowestRejected
		b.previous[id] = is
	}
	return narrowed
}
