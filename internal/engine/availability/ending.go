package availability

import (
	"time"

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
	if r.quorum.waiting {
		return []OpenWait{{Service: Quorum, Start: r.quorum.since, From: r.quorum.since, To: now}}
	}
	add := func(service Service, c *clock, to time.Duration) {
		if c.waiting {
			open = append(open, OpenWait{Service: service, Start: c.since, From: max(c.since, r.quorumAt), To: to})
		}
	}
	add(Commits, &r.commits, now)
	add(Requests, &r.all.clock, r.all.lastDemand(now))
	add(Writes, &r.writes.clock, r.writes.lastDemand(now))
	add(Reads, &r.reads.clock, r.reads.lastDemand(now))
	for id := range r.members {
		if m := &r.members[id]; m.waiting {
			open = append(open, OpenWait{Replica, raftdef.NodeID(id), m.since, m.stuckSince, now})
		}
	}
	return open
}

// LastCommit returns a time after which nothing was committed, and reports whether anything was.
func (r *Recorder) LastCommit() (time.Duration, bool) { return r.committedAt, r.commit > 0 }

// Unanswered returns how long clients have waited for their first answer, or 0 if they got one.
func (r *Recorder) Unanswered(now time.Duration) time.Duration {
	if r.all.served || !r.all.used {
		return 0
	}
	return r.all.lastDemand(now) - r.all.since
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

// Summarize returns the measurements from time 0 to now.
func (r *Recorder) Summarize(now time.Duration, run Run) *Summary {
	s := &Summary{Runs: 1, Requests: r.asked, Answered: r.answered, Refused: r.refused, Latency: r.latency}
	closed := func(service Service, c clock, to time.Duration) clock {
		patience := r.patience
		if !c.served && service != Replica && !r.all.served {
			patience = 0 // a service that has never worked is not 100% available, however short the run
		}
		if c.waiting {
			c.add(Wait{Start: c.since, Length: to - c.since, Open: to == now, CutShort: run.CutShort}, patience)
		}
		c.longest.Service, c.longest.Seed = service, run.Seed
		return c
	}
	measure := func(service Service, c clock, to time.Duration) Share {
		if !c.used {
			return Share{}
		}
		c = closed(service, c, to)
		if c.longest.Length > s.Longest.Length {
			s.Longest = c.longest
		}
		return Share{Time: now, Down: c.down}
	}
	ofRequests := func(service Service, q requests) Share {
		to := q.lastDemand(now)
		// Blocked clients send no further requests, so a final silence counts for both kinds.
		if last := r.all.lastDemand(now); r.all.waiting && last-r.all.since > r.patience {
			if !q.waiting || r.all.since < q.since {
				q.waiting, q.since = true, r.all.since
			}
			to = last
		}
		return measure(service, q.clock, to)
	}
	if run.Roles {
		s.Leaders = &Range{run.Leaders, run.Leaders}
		if run.Commits {
			s.Commits = measure(Commits, r.commits, now)
		} else {
			s.Leader = measure(Leader, r.commits, now)
		}
	}
	s.Writes, s.Reads = ofRequests(Writes, r.writes), ofRequests(Reads, r.reads)
	if !r.writes.used && !r.reads.used { // opening a session is a write
		s.Writes = ofRequests(Writes, r.all)
	}
	s.Quorum = Share{Time: now, Down: closed(Quorum, r.quorum, now).down}
	for id := range r.members {
		if w := closed(Replica, r.members[id].clock, now).longest; w.Length > max(r.patience, s.Lag.Length) {
			s.Lag = w
		}
	}
	for id := range r.members {
		w := closed(Replica, r.members[id].clock, now).longest
		if s.Lag.Length > 0 && (w.Start-s.Lag.Start).Abs() <= r.patience && w.Length >= s.Lag.Length*3/4 {
			s.Lag.Nodes = append(s.Lag.Nodes, raftdef.NodeID(id))
		}
	}
	if !run.CutShort && run.Down != nil {
		s.Down = Absence{run.Down, run.Seed}
	}
	return s
}
