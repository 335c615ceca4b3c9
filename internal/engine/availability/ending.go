package availability

import (
	"time"

	"raftsim/internal/engine/measure"
	"raftsim/raft/raftdef"
)

// OpenWait is a wait that is in progress when the measurement ends.
type OpenWait struct {
	// Service is [Quorum], [Commits], [Writes], [Reads], [Requests] or [Replica]. Node is set for the last.
	Service Service
	Node    raftdef.NodeID
	Start   time.Duration
	// From and To delimit the last part of the wait in which there was a demand, a connected quorum and, for a member,
	// a link to the leader. A wait for a quorum counts as a whole.
	From, To time.Duration
}

// OpenWaits lists the waits in progress, each cause before its effects.
func (r *Recorder) OpenWaits(now time.Duration) (open []OpenWait) {
	if r.quorum.Waiting || r.quorumAt == now { // a quorum that returns as the run ends has done nothing yet
		return []OpenWait{{Service: Quorum, Start: r.quorum.Since, From: r.quorum.Since, To: now}}
	}
	add := func(service Service, c *measure.Waits, to time.Duration) {
		if c.Waiting {
			open = append(open, OpenWait{Service: service, Start: c.Since, From: max(c.Since, r.quorumAt), To: to})
		}
	}
	add(Commits, &r.commits, now)
	add(Requests, &r.clients.All.Waits, r.clients.All.LastDemand(now))
	add(Writes, &r.clients.Writes.Waits, r.clients.Writes.LastDemand(now))
	add(Reads, &r.clients.Reads.Waits, r.clients.Reads.LastDemand(now))
	for id := range r.members {
		if m := &r.members[id]; m.Waiting {
			open = append(open, OpenWait{Replica, raftdef.NodeID(id), m.Since, m.stuckSince, now})
		}
	}
	return open
}

// LastCommit returns a time after which nothing was committed, and reports whether anything was.
func (r *Recorder) LastCommit() (time.Duration, bool) { return r.committedAt, r.commit > 0 }

// Unanswered returns how long clients have waited for their first answer, or 0 if they got one.
func (r *Recorder) Unanswered(now time.Duration) time.Duration {
	if r.clients.All.Served || !r.clients.All.Used {
		return 0
	}
	return r.clients.All.LastDemand(now) - r.clients.All.Since
}

// Run describes the run that a recorder has followed.
type Run struct {
	Seed, Leaders uint64
	// Roles and Commits report whether the subject shows them.
	Roles, Commits bool
	// CutShort is set if the run has ended before the scenario's duration.
	CutShort bool
	// Down lists the members that are stopped, paused or wiped.
	Down []raftdef.NodeID
}

// Summarize ends the recording, and returns the measurements from time 0 to now. [Recorder.Complete] adds the rest.
func (r *Recorder) Summarize(now time.Duration, run Run) *Summary {
	r.clients, r.totals = *measure.ClientsOf(r.meter), r.meter.Run(now)
	c := &r.clients
	s := &Summary{Runs: 1, Requests: c.Requests, Answered: c.Answered, Refused: c.Refused, Latency: c.Latency}
	closed := func(service Service, w measure.Waits, to time.Duration) (longest Wait, share Share) {
		patience := r.patience
		if !w.Served && service != Replica && !c.All.Served {
			patience = 0 // a service that has never worked was down, however short the run
		}
		waiting := w.Waiting
		w.Succeed(to, patience)
		longest = Wait{Service: service, Start: w.Longest.Start, Length: w.Longest.Length, Seed: run.Seed}
		if waiting && w.Longest.Start == w.Since {
			longest.Open, longest.CutShort = to == now, run.CutShort
		}
		return longest, Share{Time: now, Down: w.Down}
	}
	shareOf := func(service Service, w measure.Waits, to time.Duration) Share {
		longest, share := closed(service, w, to)
		if longest.Length > s.Longest.Length {
			s.Longest = longest
		}
		return share
	}
	if run.Roles {
		s.Leaders = &Range{run.Leaders, run.Leaders}
		if run.Commits {
			s.Commits = shareOf(Commits, r.commits, now)
		} else {
			s.Leader = shareOf(Leader, r.commits, now)
		}
	}
	if c.Writes.Used || c.All.Used && !c.Reads.Used { // opening a session is a write
		s.Writes = shareOf(Writes, c.Writes.Waits, c.All.LastDemand(now))
	}
	if c.Reads.Used {
		s.Reads = shareOf(Reads, c.Reads.Waits, c.All.LastDemand(now))
	}
	_, s.Quorum = closed(Quorum, r.quorum, now)
	for id, m := range r.members {
		if w, _ := closed(Replica, m.Waits, now); w.Length > max(r.patience, s.Lag.Length) {
			s.Lag = w
		}
		if m.furthest.Open && m.seenAt < now {
			continue // it is out of service, or no longer a member
		}
		s.Worst.Behind.keepWorse(m.furthest.ofSeed(run.Seed))
		if m.furthest.Open {
			s.Worst.EndsBehind.keepWorse(lagOf(now, raftdef.NodeID(id), m.reached, r.commit).ofSeed(run.Seed))
		}
	}
	for id, m := range r.members {
		w, _ := closed(Replica, m.Waits, now)
		if s.Lag.Length > 0 && (w.Start-s.Lag.Start).Abs() <= r.patience && w.Length >= s.Lag.Length*3/4 {
			s.Lag.Nodes = append(s.Lag.Nodes, raftdef.NodeID(id))
		}
	}
	if !run.CutShort && run.Down != nil {
		s.Down = Absence{run.Down, run.Seed}
	}
	return s
}
