package script

import (
	"fmt"
	"slices"
	"strings"
)

// Goal is one limit of an expectation about a leader, a count or a measurement. A correct Raft may miss it in some
// seeds.
type Goal struct {
	// Index is that of the expectation in [Scenario].Expect, and Part numbers its limits from 0.
	Index, Part int
	// Name says what is measured, such as "p99 put latency on c3". Limit is the demand, such as "< 170ms".
	Name, Limit string
	// Op and Bound are the limit, unless Unit is [NoFigure].
	Op    CompareOp
	Bound uint64
	Unit  Unit
	// Seeds is the share of the seeds that must meet the goal, or 0 if every run must.
	Seeds Share
	// Quantile is that of a limit on [Latency].
	Quantile PPM
}

// Share is the value of an expectation's key `seeds`: parts per million below 100%, or [Pooled].
type Share PPM

// Pooled applies a limit on latency to the requests of all seeds together.
const Pooled = Share(everyRequest)

// String formats the share as files do.
func (s Share) String() string {
	if s == Pooled {
		return "pooled"
	}
	return PPM(s).String()
}

// Unit is the unit of a goal's figure.
type Unit uint8

const (
	// NoFigure marks a goal that a run only meets or misses.
	NoFigure Unit = iota
	Number
	Nanoseconds
)

// String describes the goal with its share, as in "failover < 2s in 99% of the seeds".
func (g Goal) String() string {
	switch g.Seeds {
	case 0:
		return g.Name + " " + g.Limit
	case Pooled:
		return g.Name + " " + g.Limit + " over all seeds"
	}
	return fmt.Sprintf("%s %s in %v of the seeds", g.Name, g.Limit, g.Seeds)
}

// IsGoal reports whether an expectation consists of goals.
func IsGoal(want Want) bool {
	switch Unwrap(want).(type) {
	case Timing, Counts, Lag, LeaderElected, LeaderWithin, LeaderIs, NoLeader:
		return true
	}
	return false
}

// Goals lists the scenario's goals in file order.
func (s *Scenario) Goals() (goals []Goal) {
	for i, e := range s.Expect {
		for part, g := range goalsOf(Unwrap(e.Want)) {
			g.Index, g.Part, g.Seeds = i, part, e.Seeds
			if on := OnOf(Unwrap(e.Want)); on != nil {
				g.Name += " on " + on.String()
			}
			goals = append(goals, g)
		}
	}
	return goals
}

// goalsOf returns the names and limits of an expectation's goals.
func goalsOf(want Want) (goals []Goal) {
	count := func(name string, c Comparison) Goal {
		return Goal{Name: name, Limit: fmt.Sprintf("%v %d", c.Op, c.Value), Op: c.Op, Bound: c.Value, Unit: Number}
	}
	leader := func(value string) []Goal {
		p := PeriodOf(want)
		if p.To != 0 {
			return []Goal{{Name: "leader " + value, Limit: "during " + DurationRange{p.From, p.To}.String()}}
		}
		return []Goal{{Name: "leader " + value, Limit: "by " + p.By.String()}}
	}
	switch want := want.(type) {
	case LeaderElected:
		return leader("elected")
	case LeaderIs:
		return leader(want.Nodes().String())
	case NoLeader:
		if want.SteppedDown {
			return leader(steppedDown)
		}
		return leader("none")
	case LeaderWithin:
		return []Goal{{Name: "leader elected", Limit: fmt.Sprintf("within %d terms", want.Terms)}}
	case Lag:
		return []Goal{count(want.Key(), want.Lag)}
	case Counts:
		for _, c := range want.Comparisons {
			goals = append(goals, count(c.Metric.String(), c))
		}
	case Timing:
		name := want.Key()
		if on := want.Clients.String(); on != "" {
			name += " on " + on
		}
		if want.Measure == Abandoned {
			return []Goal{count(name, want.Count)}
		}
		for _, l := range want.Limits {
			g := Goal{Name: name, Limit: l.String(), Op: l.Op, Bound: uint64(l.Value), Unit: Nanoseconds}
			if want.Measure == Latency {
				g.Name = strings.TrimSpace(l.Percentile()+" "+want.Op) + " " + name
				g.Quantile = l.Quantile
			}
			goals = append(goals, g)
		}
	}
	return goals
}

// seedShare reads the key `seeds` of an expectation. It returns 0 for 100%, which is the same as no share.
func (r *reader) seedShare(n *node) Share {
	if n.text == Pooled.String() {
		return Pooled
	}
	if n.kind == scalar && !strings.HasSuffix(n.text, "%") {
		r.on(n, "want the share of the seeds that must meet the expectation, like 99%%, or pooled; "+
			"the seeds to run are a key of the file")
		return 0
	}
	share, ok := r.percent(n)
	if ok && share == 0 {
		r.on(n, "0%% of the seeds expects nothing; raise the share, or remove the expectation")
	}
	return Share(share % everyRequest)
}

// canPool reports whether an expectation has only upper limits on latency.
func canPool(want Want) bool {
	t, _ := Unwrap(want).(Timing)
	return t.Measure == Latency && !slices.ContainsFunc(t.Limits, func(l TimeLimit) bool { return IsLowerBound(l.Op) })
}
