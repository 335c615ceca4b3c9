package availability

import (
	"math"
	"slices"
	"time"

	"raftsim/raft/raftdef"
)

// Service names the success that a wait is for.
type Service string

const (
	Quorum Service = "quorum"
	// Leader replaces Commits for a subject that hides its commit index.
	Leader  Service = "leader"
	Commits Service = "commit"
	Writes  Service = "write"
	Reads   Service = "read"
	// Requests are the writes and the reads together.
	Requests Service = "request"
	// Replica is a member that has to catch up.
	Replica Service = "replica"
)

// Summary is the availability in one or more runs of a scenario. It does not depend on the order of the runs.
type Summary struct {
	Runs uint64 `json:"runs"`
	// Worst has the figures that results print. It is zero in the summaries that older releases have saved.
	Worst Figures `json:"worst,omitzero"`

	Quorum  Share `json:"quorum,omitzero"`
	Leader  Share `json:"leader,omitzero"`
	Commits Share `json:"commits,omitzero"`
	Writes  Share `json:"writes,omitzero"`
	Reads   Share `json:"reads,omitzero"`
	// Longest is the longest wait for a commit or an answer, and Lag the longest of a member.
	Longest Wait `json:"longest_wait,omitzero"`
	Lag     Wait `json:"lag,omitzero"`
	// Leaders counts the elections won. It is nil if the nodes hide their roles.
	Leaders *Range  `json:"leaders,omitempty"`
	Down    Absence `json:"members_down,omitzero"`
	// Answered includes the Refused writes. Latency is the sum over the answered requests.
	Requests uint64        `json:"requests"`
	Answered uint64        `json:"answered"`
	Refused  uint64        `json:"refused,omitempty"`
	Latency  time.Duration `json:"total_latency_ns"`
	// Outage covers the passing runs whose cluster did not work, although the scenario does not expect that.
	Outage Outage `json:"unexpected_outage,omitzero"`
}

// Share is the time measured, and the part of it that was spent in waits of more than two election timeouts. It is zero
// without a demand. Only JSON has it.
type Share struct {
	Time time.Duration `json:"time_ns"`
	Down time.Duration `json:"down_ns"`
}

// Wait is one wait of one run.
type Wait struct {
	Service Service          `json:"for"`
	Nodes   []raftdef.NodeID `json:"nodes,omitempty"`
	Start   time.Duration    `json:"start_ns"`
	Length  time.Duration    `json:"length_ns"`
	Seed    uint64           `json:"seed"`
	// Open is set if the wait had not ended with the measurement. CutShort is that of the [Run].
	Open     bool `json:"open,omitempty"`
	CutShort bool `json:"cut_short,omitempty"`
}

// Absence lists the members that are out of service at the end of the run with the most of them.
type Absence struct {
	Nodes []raftdef.NodeID `json:"nodes"`
	Seed  uint64           `json:"seed"`
}

// Range is the lowest and the highest value of a count per run.
type Range struct {
	Min uint64 `json:"min"`
	Max uint64 `json:"max"`
}

// Outage sums up unexpected outages.
type Outage struct {
	// Of the Runs with one, Open have ended in a long wait.
	Runs uint64 `json:"runs"`
	Open uint64 `json:"open"`
	// Services have had no success from From to To in any of those runs.
	Services []Service     `json:"for,omitempty"`
	From     time.Duration `json:"from_ns"`
	To       time.Duration `json:"to_ns"`
	// Commit is the highest commit index, which bounds every lag.
	Commit raftdef.Index `json:"commit"`
}

// Merge adds the runs of another summary.
func (s *Summary) Merge(other *Summary) {
	s.Runs += other.Runs
	s.Worst.merge(&other.Worst)
	s.Quorum.merge(other.Quorum)
	s.Leader.merge(other.Leader)
	s.Commits.merge(other.Commits)
	s.Writes.merge(other.Writes)
	s.Reads.merge(other.Reads)
	s.Longest.merge(other.Longest)
	s.Lag.merge(other.Lag)
	s.Leaders = s.Leaders.union(other.Leaders)
	s.Down.merge(other.Down)
	s.Refused += other.Refused
	s.Requests += other.Requests
	s.Answered += other.Answered
	s.Latency += min(other.Latency, math.MaxInt64-s.Latency)
	s.Outage.merge(other.Outage)
}

func (s *Share) merge(other Share) {
	if other.Time <= math.MaxInt64-s.Time { // 292 years of runs determine the share well enough
		s.Time, s.Down = s.Time+other.Time, s.Down+other.Down
	}
}

func (w *Wait) merge(other Wait) {
	if other.Length > w.Length || other.Length == w.Length && other.Seed < w.Seed {
		*w = other
	}
}

func (a *Absence) merge(other Absence) {
	if len(other.Nodes) > len(a.Nodes) || len(other.Nodes) == len(a.Nodes) && other.Seed < a.Seed {
		*a = other
	}
}

func (r *Range) union(other *Range) *Range {
	switch {
	case r == nil:
		return other
	case other == nil:
		return r
	}
	return &Range{min(r.Min, other.Min), max(r.Max, other.Max)}
}

func (o *Outage) merge(other Outage) {
	switch {
	case other.Runs == 0:
		return
	case o.Runs == 0:
		*o = other
		return
	}
	o.Services = slices.DeleteFunc(slices.Clone(o.Services), func(s Service) bool { return !other.has(s) })
	o.Runs += other.Runs
	o.Open += other.Open
	o.From, o.To, o.Commit = max(o.From, other.From), min(o.To, other.To), max(o.Commit, other.Commit)
}

func (o *Outage) has(s Service) bool { return slices.Contains(o.Services, s) }
