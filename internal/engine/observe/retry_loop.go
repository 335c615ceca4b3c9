package observe

import (
	"fmt"
	"time"

	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

// A leader that answers a useless reply at once keeps a chain of messages alive, and each heartbeat starts another. The
// cost of such a run grows with the square of its length, so it cannot wait for the bound of the progress check.
//
// Each condition that spares a run has a correct core that needs it, in scenarios/subjects/internal/habits.
const (
	// loopCost is the cost from which a loop ends the run. A reply costs replyCost, and an entry that is sent costs 1.
	loopCost, replyCost = 1 << 20, 32
	// loopReplies is the least number of replies in a loop, however large its appends are.
	loopReplies = 1 << 10
	// loopRatio is the least number of replies per timer or client request. Below it, those may cause the retries.
	loopRatio = 16
)

// retries describes the replication from a leader to a follower since its last step forward.
type retries struct {
	leader raftdef.NodeID
	term   raftdef.Term
	// since, stimuli and has are the time, the count of timers and requests, and the follower's last index at that step.
	since   time.Duration
	stimuli uint64
	has     raftdef.Index
	// prev is the previous index of the leader's last append, and lowest the lowest one.
	prev, lowest raftdef.Index
	// acked is the index of the follower's latest acknowledgement. reached is the highest acknowledged index from which
	// the leader has continued since it last backed up.
	acked, reached raftdef.Index
	chunks         chunkSet
	// loaded is set if the leader's last message has carried entries or a snapshot.
	loaded                                  bool
	replies, rejections, snapshots, entries uint64
}

// watchRetries adds the detection of retry loops to the hook for sent messages, if the subject is a stepped core.
// Other subjects' hosts have limits of their own, and the simulator's limit applies to all.
func (w *Watch) watchRetries(
	sent func(from, to raftdef.NodeID, m sim.Message),
) func(from, to raftdef.NodeID, m sim.Message) {
	if !w.Subject.Ticks() {
		return sent
	}
	followers := make([]retries, len(w.nodes))
	return func(from, to raftdef.NodeID, m sim.Message) {
		sent(from, to, m)
		switch rm := subject.MeaningOf(m); {
		case rm == nil || int(to) >= len(followers):
		case rm.Kind == raftdef.MsgAppendEntries || rm.Kind == raftdef.MsgInstallSnapshot:
			w.nodes[to].noteRepair(rm, w.world.Now())
			w.noteAttempt(&followers[to], from, to, rm)
		case (rm.Kind == raftdef.MsgAppendReply || rm.Kind == raftdef.MsgInstallReply) && followers[from].leader == to:
			w.nodes[from].noteRepair(rm, w.world.Now())
			followers[from].noteReply(rm)
			w.checkRetries(&followers[from], from)
		}
	}
}

// noteAttempt counts an append or a snapshot. It is a step forward if the leader moves on after the follower's log has
// changed, backs up further than before, continues from a higher acknowledgement, or sends a new chunk.
//
// A loop begins only when the replies outnumber their possible causes. Earlier positions say nothing about it: a
// pipeline runs ahead of an absent follower, and may then back up all the way.
func (w *Watch) noteAttempt(r *retries, leader, follower raftdef.NodeID, m *raftdef.Message) {
	prev, isSnapshot := m.Append.PrevIndex, m.Kind == raftdef.MsgInstallSnapshot
	if isSnapshot {
		prev = m.Install.Index
	} else if prev == 0 && len(m.Append.Entries) == 0 { // a heartbeat may have no place in the log
		r.loaded = false
		return
	}
	has := w.nodes[follower].Seen.LastIndex
	newChunk := isSnapshot && r.chunks.add(&m.Install)
	switch {
	case leader != r.leader || m.Term != r.term, has != r.has && prev != r.prev, w.stimulated(r):
		*r = retries{leader: leader, term: m.Term, has: has, lowest: prev}
		w.restartCount(r)
	case prev < r.lowest:
		r.lowest, r.reached = prev, 0
		w.restartCount(r)
	case min(prev, r.acked) > r.reached:
		r.reached = min(prev, r.acked)
		w.restartCount(r)
	case newChunk:
		w.restartCount(r)
	}
	r.prev, r.loaded = prev, isSnapshot || len(m.Append.Entries) > 0
	if isSnapshot {
		r.snapshots++
	} else {
		r.entries += uint64(len(m.Append.Entries))
	}
}

func (r *retries) noteReply(m *raftdef.Message) {
	rejects := m.Kind == raftdef.MsgAppendReply && !m.AppendReply.Success
	if rejects {
		r.rejections++
	} else if m.Kind == raftdef.MsgAppendReply {
		r.acked = m.AppendReply.Match
	}
	if rejects || r.loaded {
		r.replies++
	}
}

func (w *Watch) restartCount(r *retries) {
	r.since, r.stimuli = w.world.Now(), w.stimuli()
	r.replies, r.rejections, r.snapshots, r.entries = 0, 0, 0, 0
}

func (w *Watch) stimuli() uint64 {
	c := w.world.Counters()
	return c.Timers + c.Requests
}

// stimulated reports whether timers and client requests can account for the replies.
func (w *Watch) stimulated(r *retries) bool { return r.replies < loopRatio*(w.stimuli()-r.stimuli) }

// checkRetries ends the run if a loop has lasted an election timeout and has become too costly. A follower that waits
// for its disk may have a reason to refuse, so that time does not count.
func (w *Watch) checkRetries(r *retries, follower raftdef.NodeID) {
	if r.replies < loopReplies {
		return
	}
	now, cluster := w.world.Now(), &w.Scenario.Cluster
	if w.world.HeldUp([]raftdef.NodeID{follower}) > now+cluster.Heartbeat {
		w.restartCount(r)
		return
	}
	if r.replies*replyCost+r.entries < loopCost || now-r.since < cluster.ElectionTimeout.Max || w.stimulated(r) {
		return
	}
	defer w.restartCount(r)
	f := failure.Fields{
		Node: follower, Peer: r.leader, Leader: r.leader, Term: r.term,
		Count: 2 * r.replies, Duration: (now - r.since).Round(time.Millisecond), Text: r.describe(follower),
	}
	// Earlier releases gave this code to a run whose rejections stayed below the simulator's limit.
	if k := failure.Lookup(script.Progress, "follower-rejects"); k != nil && r.rejections > 0 {
		f = failure.Formerly(f, k)
	}
	w.fail(failure.FromAbort, failure.MessageStorm, f, []raftdef.NodeID{follower, r.leader})
}

func (r *retries) describe(follower raftdef.NodeID) string {
	text := fmt.Sprintf("; %v keeps retrying, and ", r.leader)
	switch {
	case 4*r.snapshots > r.replies:
		return text + fmt.Sprintf("has sent %v %d snapshot messages", follower, r.snapshots)
	case 2*r.rejections > r.replies:
		return text + fmt.Sprintf("%v has rejected %d appends", follower, r.rejections)
	}
	return text + fmt.Sprintf("%v has accepted %d appends", follower, r.replies-r.rejections)
}
