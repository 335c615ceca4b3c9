package judge

import (
	"fmt"
	"time"

	"raftsim/raft"
	"raftsim/scenarios/play"
	"raftsim/scenarios/script"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/watch"
)

// Once the clients have stopped, the world goes on until nothing is left to do, or for this many of the longest
// election timeouts and round trips, counted from when faults that have ended hold nothing up any more. The network stays as lossy as
// the file says.
const settleRounds = 40

// mostCatchUp is how many times as long they have while some replica still applies more: it may get its log one entry at a time.
const mostCatchUp = 10

// settle lets the replicas come to rest. It returns false when the run is over.
func (r *Run) settle() bool {
	sc := r.scenario
	longest := max(sc.Cluster.ElectionTimeout.Max, sc.Cluster.Lease)
	latency := sc.Network.Latency.Max
	var all []raft.NodeID
	for _, n := range r.watch.Nodes() {
		id := n.ID
		all = append(all, id)
		longest = max(longest, r.play.Timeouts(id).ElectionMax, r.play.Disk(id).SyncLatency.Max)
		for _, other := range r.watch.Nodes() {
			link := r.play.Link(id, other.ID)
			latency = max(latency, link.Latency.Max+link.Tail.Delay.Max)
		}
	}
	begin := r.play.World.Now()
	round := longest + 2*latency
	end := max(begin, r.play.World.HeldUp(all)) + r.startup() + settleRounds*round
	last, applied := end+mostCatchUp*settleRounds*round, r.applied()
	// What clients sent last must arrive before quiet means anything.
	for t := begin + 2*latency; t <= end; t += max(sc.Cluster.Heartbeat, time.Millisecond) {
		if !r.playUntil(t) {
			return false
		}
		if r.quiet() {
			return true
		}
		if now := r.applied(); t > end-round && end < last && now > applied {
			end, applied = end+round, now
		}
	}
	if r.watch.Awaited() != raft.None && r.canProgress() {
		r.watch.Promotes()
	}
	return true
}

// applied is how many entries all replicas that run have applied.
func (r *Run) applied() (sum raft.Index) {
	for _, n := range r.watch.Running() {
		sum += n.Seen.Applied
	}
	return sum
}

// quiet says that a majority follows a leader, and that every replica that runs has applied the same log to its end.
func (r *Run) quiet() bool {
	if !r.watch.Led() || r.play.Changing() || r.watch.Awaited() != raft.None {
		return false
	}
	leader := &r.watch.Node(r.watch.Leader()).Seen
	for _, n := range r.watch.Running() {
		if s := &n.Seen; s.LastIndex != leader.LastIndex || s.Commit != leader.LastIndex || s.Applied != leader.LastIndex {
			return false
		}
	}
	return true
}

// judgeProgress judges liveness: where nothing stands in the way any more, a majority follows a leader and the leader has committed
// its whole log, which takes an entry of its own term. It does not judge clusters that cannot be
// expected to get on: a majority is down, paused or parted, or the network is too slow or too lossy for the timeouts.
func (r *Run) judgeProgress() {
	if r.watch.Finding() != nil || !r.canProgress() {
		return
	}
	if r.getsOn() {
		return
	}
	leader, detail := r.watch.Leader(), "there is no leader"
	if leader != raft.None {
		s := &r.watch.Node(leader).Seen
		detail = fmt.Sprintf("%v leads term %d and has committed %d of %d entries", leader, s.Term, s.Commit, s.LastIndex)
	}
	r.watch.Violated(script.Progress, fmt.Sprintf("%v after the last fault ended, %s", r.play.World.Now()-r.scenario.Duration, detail))
}

// getsOn says whether a majority follows a leader that has committed its whole log.
func (r *Run) getsOn() bool {
	if !r.watch.Led() {
		return false
	}
	s := &r.watch.Node(r.watch.Leader()).Seen
	return s.Commit == s.LastIndex
}

// mostLoss is the loss up to which progress is expected, in parts per million.
const mostLoss = 200_000

// mostDrift is how far off clocks may be, in parts per million, while progress is expected.
const mostDrift = 50_000

// canProgress says whether some majority runs, hears each other, and hears each other in time.
func (r *Run) canProgress() bool {
	var running []raft.NodeID
	for _, n := range r.watch.Running() {
		if g := n.Configuration(); g != nil && g.Known() && !watch.QuorumOf(g, r.watch.Runs) {
			return false // what it goes by, committed or not, wants somebody who is gone
		}
		if drift := r.play.Drift(n.ID); n.Shows() == subject.ShowsNothing || max(drift, -drift) > mostDrift {
			return false // a process that shows nothing, or has no idea of time, cannot be judged
		}
		running = append(running, n.ID)
	}
	if !r.watch.Members.Quorum(r.watch.Runs) {
		return false
	}
	for _, a := range running {
		t, disk := r.play.Timeouts(a), r.play.Disk(a)
		late, early := r.play.Timers(a).Late, r.play.Timers(a).Early
		if disk.Full || disk.FailSyncs || disk.Crashes > 0 || early.Max > 0 {
			return false
		}
		for _, b := range running {
			if a == b {
				continue
			}
			link := r.play.World.Link(a, b)
			link.Latency.Max += link.Tail.Delay.Max
			if !r.play.World.Connected(a, b) || link.Loss > mostLoss || link.Reorder > mostLoss {
				return false
			}
			if t.Heartbeat+2*link.Latency.Max+2*disk.SyncLatency.Max+late.Max >= t.ElectionMin {
				return false
			}
			// A candidate may sync its own vote before it asks for others, so a slow disk counts like latency.
			announce := link.Latency.Max + max(disk.SyncLatency.Max-play.SyncMax, 0)
			if spread := t.ElectionMax - t.ElectionMin; spread == 0 || spread < 2*announce {
				return false // all may stand at once, again and again (Raft paper §5.2)
			}
		}
	}
	return true
}
