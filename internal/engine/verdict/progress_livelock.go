package verdict

import (
	"slices"
	"time"

	"raftsim/internal/failure"
	"raftsim/internal/fault"
	"raftsim/raft/raftdef"
)

// Servers that retry without a delay make the bound of the progress check too expensive to wait for. Package retry
// finds the loops of decoded messages. For other traffic and for libraries, the host reports each long series of
// packets as a [failure.RetryStorm], and this file decides when the series prove a livelock.

// blindStorms is the number of series without progress that prove a livelock.
const blindStorms = 4

var stuckLivelock = stuck("livelock", "", "")

// storm follows the series of packets on one link, for as long as the cluster is healthy and nothing advances.
type storm struct {
	link  fault.Link
	state stormState
	// since is the end of the series at which that state was first seen, and started the clients' requests until then.
	since   time.Duration
	started uint64
	// series and packets count what has followed.
	series  int
	packets uint64
}

// stormState has all that would change if the packets were of use. A leader's search for a follower's last matching
// entry may take one round trip for each entry, and lowers rejected.
type stormState struct {
	last, rejected, commit raftdef.Index
	answered               uint64
}

// noteStorm receives a series of packets that has just ended.
func (r *Run) noteStorm(f failure.Fields) {
	if r.continuation.suspension.cause() != "" { // no further stall would be reported
		r.play.World.Stop()
		return
	}
	p := &progress{r: r, begun: r.Now() - f.Duration}
	p.selectRunning()
	link := fault.Link{From: f.Peer, To: f.Node}
	k := slices.IndexFunc(r.storms, func(s storm) bool { return s.link == link })
	if k < 0 {
		k, r.storms = len(r.storms), append(r.storms, storm{})
	}
	s, counts := &r.storms[k], r.play.Workload().Counts()
	stalled, state, needed := p.stormStall(link)
	if s.link != link || s.state != state || p.obstacle() != "" || r.play.World.Faults().ChangedSince(s.since) {
		*s = storm{link: link, state: state, since: r.Now(), started: counts.Started}
		return
	}
	s.series, s.packets = s.series+1, s.packets+f.Count
	if stalled.kind == nil && counts.Started > s.started && p.clientObstacle() == "" {
		stalled = stall{kind: stuckLivelock, symptom: "no request has been answered"}
	}
	if stalled.kind == nil || s.series < needed {
		return
	}
	f.Count, f.Duration = s.packets, (r.Now() - s.since).Round(time.Millisecond)
	p.begun, p.within = s.since, r.Now()-s.since
	p.livelock = f.Expand("{peer} has sent {node} {count} packets within {duration}, in a tight loop: ")
	r.steady.loop, r.steady.looked = s.since, r.Now()
	p.fail(stalled)
	r.play.World.Stop()
}

// stormStall returns what the cluster lacks, the state that has to change, and for how many series it may stay the
// same. One is enough if a library's follower keeps rejecting appends, and its leader does not back up.
func (p *progress) stormStall(link fault.Link) (stall, stormState, int) {
	if len(p.nodes) == 0 {
		return stall{}, stormState{}, blindStorms
	}
	s := p.blame(p.stall())
	leader, follower := s.fields.Peer, s.fields.Node
	between := link == fault.Link{From: leader, To: follower} || link == fault.Link{From: follower, To: leader}
	if w := p.wire(follower); between && p.r.watch.OnLibrary() && w.IndexesKnown && w.RejectedAt > p.begun {
		return s, stormState{last: p.lastIndex(follower), rejected: w.LowestRejected}, 1
	}
	return s, stormState{
		last: p.shortestLog(), rejected: p.wire(s.fields.Node).LowestRejected, commit: p.r.watch.Commit,
		answered: p.r.play.Workload().Counts().Answered,
	}, blindStorms
}

// impaired implements [observe.Config].Impaired. A program may refuse after a disk error, and until its state machine
// or one of its timers has installed a snapshot.
func (r *Run) impaired(id raftdef.NodeID) bool {
	w := r.play.World
	paced, _ := w.Process(id).(interface{ AppliesSlowly() bool })
	slow := paced != nil && paced.AppliesSlowly() || r.play.Drift(id) < -maxDrift
	return w.DiskFaults(id) > 0 || w.Damaged(id) || r.watch.Members.Find(id) == nil ||
		slow && r.watch.Node(id).SnapshotsDelivered > 0
}
