package availability

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/internal/failure"
	"raftsim/internal/util/phrase"
	"raftsim/raft/raftdef"
)

// Clauses describes the summary, with the shares of time first.
func (s *Summary) Clauses() []string {
	clauses := []string{s.shares()}
	if w := s.Longest; w.Length > 0 {
		clauses = append(clauses, fmt.Sprintf("longest wait %v for a %s (%s)", Round(w.Length), w.Service, w.when()))
	}
	if w := s.Lag; w.Length > 0 {
		clauses = append(clauses, fmt.Sprintf("%s lagged %v (%s)", nameMembers(w.Nodes), Round(w.Length), w.when()))
	}
	if d := s.Down; len(d.Nodes) > 0 {
		clauses = append(clauses, fmt.Sprintf("%s ended out of service (seed %d)", nameMembers(d.Nodes), d.Seed))
	}
	if s.Leaders != nil && s.Runs > 1 {
		clauses = append(clauses, s.Leaders.count("leader")+" per run")
	} else if s.Leaders != nil {
		clauses = append(clauses, s.Leaders.count("leader"))
	}
	if s.Requests > 0 {
		text := fmt.Sprintf("%s of %s answered", phrase.Grouped(s.Answered), phrase.Grouped(s.Requests))
		if s.Answered > 0 {
			text += fmt.Sprintf(" (mean %v)", Round(s.Latency/time.Duration(s.Answered)))
		}
		if s.Refused > 0 {
			text += ", " + phrase.Count(s.Refused, "write") + " refused"
		}
		clauses = append(clauses, text)
	}
	return clauses
}

func (s *Summary) String() string { return strings.Join(s.Clauses(), "; ") }

// shares names the services with the same percentage together.
func (s *Summary) shares() string {
	type named struct {
		name string
		Share
	}
	all := []named{{"a leader", s.Leader}, {"commits", s.Commits}, {"writes", s.Writes}, {"reads", s.Reads}}
	all = slices.DeleteFunc(all, func(n named) bool { return n.Time == 0 })
	if s.Quorum.Down > 0 || len(all) == 0 {
		all = append(all, named{"a quorum", s.Quorum})
	}
	var groups, names []string
	for i, n := range all {
		names = append(names, n.name)
		if i == len(all)-1 || all[i+1].percent() != n.percent() {
			groups, names = append(groups, fmt.Sprintf("%s %d%%", phrase.And(names), n.percent())), nil
		}
	}
	groups[0] += " of the time"
	return strings.Join(groups, ", ")
}

// percent rounds down, so that 100 means that no wait was long.
func (s Share) percent() int64 {
	if s.Down == 0 {
		return 100
	}
	return min(99, (s.Time-s.Down).Microseconds()*100/max(s.Time.Microseconds(), 1))
}

// Lowest returns the percentage of the least available service.
func (s *Summary) Lowest() int64 {
	return min(s.Leader.percent(), s.Commits.percent(), s.Writes.percent(), s.Reads.percent())
}

func nameMembers(nodes []raftdef.NodeID) string {
	const mostNamed = 3
	if len(nodes) > mostNamed {
		return phrase.Count(len(nodes), "member")
	}
	return failure.List(nodes)
}

func (w Wait) when() string {
	switch {
	case w.Open && w.CutShort:
		return fmt.Sprintf("%v until the run ended, seed %d", Round(w.Start), w.Seed)
	case w.Open:
		return fmt.Sprintf("%v to the end, seed %d", Round(w.Start), w.Seed)
	}
	return fmt.Sprintf("from %v, seed %d", Round(w.Start), w.Seed)
}

func (r *Range) count(noun string) string {
	if r.Min == r.Max {
		return phrase.Count(r.Max, noun)
	}
	return fmt.Sprintf("%d to %s", r.Min, phrase.Count(r.Max, noun))
}

// Round drops the digits of a time that a reader does not need.
func Round(d time.Duration) time.Duration {
	switch {
	case d >= time.Second:
		return d.Round(100 * time.Millisecond)
	case d >= time.Millisecond:
		return d.Round(time.Millisecond)
	}
	return d.Round(time.Microsecond)
}

// Remedy names the expectation that makes the outages intended, and that holds in each of so many passing runs.
func (o *Outage) Remedy(passed uint64) string {
	return "if that is intended, expect " + o.expectation(passed)
}

func (o *Outage) expectation(passed uint64) string {
	unit := time.Millisecond
	for unit*100 <= o.To-o.From {
		unit *= 10
	}
	from := (o.From + unit - 1).Truncate(unit)
	switch {
	case o.Runs < passed || from >= o.To: // only liveness also accepts the runs without the outage
	case o.has(Leader):
		return fmt.Sprintf("{during: %v..%v, leader: none}", from, o.To)
	case o.has(Commits):
		return fmt.Sprintf("{during: %v..%v, commits: 0}", from, o.To)
	case o.has(Writes):
		return fmt.Sprintf(`{during: %v..%v, downtime: ">= %v"}`, from, o.To, (o.To - from).Truncate(unit))
	case o.has(Reads):
		return fmt.Sprintf(`{by: %v, latency: ">= %v"}`, o.To, (o.To - from).Truncate(unit))
	case o.has(Replica):
		return fmt.Sprintf(`{during: %v..%v, lag: "<= %d"}`, from, o.To, 2*o.Commit)
	}
	return "{liveness: core}"
}
