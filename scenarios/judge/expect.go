package judge

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/raft"
	"raftsim/scenarios/script"
	"raftsim/scenarios/watch"
)

// expectations are what a scenario expects of every run, beside the invariants, which the
// checker watches. Those with a time are judged when it has come, the others when the run has settled.
type expectations struct {
	r *Run
	// others are what the file expects of another Raft alone, for [Result].NotJudged.
	others []string
	// timed are those with a time, in its order; end those without, in the order of the file.
	timed []judgement
	end   []func()
	// within are those that count from an action.
	within []*leaderWithin
	// none are the windows without a leader.
	none []script.NoLeader
	// early says that a property is to be violated that is judged after every event.
	early bool
	// history says that the clients' history is to be linearizable.
	history bool
	// membership says that certain members are expected.
	membership bool
	// replicas says that those that run are to hold the same at the end.
	replicas bool
	// liveness is what is expected of a core that alone is healed, nil for nothing.
	liveness *script.Liveness
}

// judgement is something to judge at a time, after all events at it.
type judgement struct {
	at    time.Duration
	judge func()
}

func (x *expectations) init(r *Run) {
	x.r = r
	for i := range r.scenario.Expect {
		e := &r.scenario.Expect[i]
		if e.Subject != "" {
			if _, err := r.opts.Subject.Plays(e.Subject); err != nil {
				x.others = append(x.others,
					fmt.Sprintf("line %d of %s: expected only of %s", e.Position.Line, r.scenario.Name, e.Subject))
				continue
			}
		}
		x.add(e.Want)
	}
	slices.SortStableFunc(x.timed, func(a, b judgement) int { return cmp.Compare(a.at, b.at) })
}

func (x *expectations) add(want script.Want) {
	switch want := want.(type) {
	case script.Linearizable:
		x.history = true
	case script.LeaderElected:
		x.by(want.By, x.leaderElected)
	case script.NoLeader:
		x.none = append(x.none, want)
		x.timed = append(x.timed, judgement{want.From, x.leaderless})
	case script.Lag:
		x.byOrDuring(want.By, want.From, want.To, func() { x.lag(want.Lag) })
	case script.LeaderIs:
		x.byOrDuring(want.By, want.From, want.To, func() { x.leaderIs(want.Node) })
	case script.Timing:
		x.timing(&want)
	case script.LeaderWithin:
		l := &leaderWithin{LeaderWithin: want}
		x.within = append(x.within, l)
		x.end = append(x.end, func() { x.leaderWithin(l) })
	case script.Liveness:
		x.liveness = &want
	case script.Members:
		x.membership = true
		x.by(want.By, func() { x.members(want.Nodes) })
	case script.ReplicasIdentical:
		x.replicas = true
		x.end = append(x.end, x.replicasIdentical)
	case script.Counts:
		x.counts(&want)
	case script.Violates:
		// What is to be violated is judged even where the file does not list it.
		x.history = x.history || want.Property == script.Linearizability
		x.early = slices.Contains([]string{script.NoPanic, script.Promises, script.Contradiction}, want.Property) || slices.Contains(checker.Properties(), want.Property)
		if want.Property == script.ReplicasAgree {
			x.end = append(x.end, x.replicasIdentical)
		}
	}
}

func (x *expectations) by(d script.Deadline, judge func()) {
	if d.End {
		x.end = append(x.end, judge)
	} else {
		x.timed = append(x.timed, judgement{d.At, judge})
	}
}

// next returns the next judgement up to a time.
func (x *expectations) next(t time.Duration) (judgement, bool) {
	if len(x.timed) == 0 || x.timed[0].at > t {
		return judgement{}, false
	}
	return x.timed[0], true
}

// take removes the next judgement.
func (x *expectations) take() { x.timed = x.timed[1:] }

// namedInvariants are those that a scenario names; nil is all of them.
func namedInvariants(sc *script.Scenario) []string {
	var names []string
	always := false
	for _, e := range sc.Expect {
		switch want := e.Want.(type) {
		case script.Always:
			if len(want.Properties) == 0 {
				return nil
			}
			always = true
			names = append(names, want.Properties...)
		case script.Violates:
			if slices.Contains(checker.Properties(), want.Property) {
				names = append(names, want.Property)
			}
		}
	}
	if !always {
		return nil
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// judgeEnd judges what is expected of a run that has come to its end.
func (r *Run) judgeEnd() {
	if r.expect.liveness == nil {
		r.judgeProgress()
	}
	for _, judge := range r.expect.end {
		if r.watch.Finding() != nil {
			return
		}
		judge()
	}
	if r.watch.Finding() == nil && r.expect.history && r.watch.Judges(script.Linearizability) {
		r.judgeHistory()
	}
}

// judgeHistory asks whether the clients' history is linearizable.
func (r *Run) judgeHistory() {
	out := checker.Linearizable(r.play.History(), r.opts.HistoryBudget)
	r.history = &out
	f := watch.Finding{Property: script.Linearizability, Detail: out.String(), At: r.Now()}
	switch {
	case out.Fault != "":
		f.Kind, f.Property = watch.Faulty, ""
	case out.Verdict == checker.VerdictLinearizable:
		return
	case out.Verdict == checker.VerdictInconclusive:
		f.Kind = watch.Unsettled
	}
	r.watch.Found(f)
}

// lag judges how many committed entries the members that run have not applied.
func (x *expectations) lag(want script.Comparison) {
	w := x.r.watch
	if !w.Tells(script.Commits) {
		x.r.cannotTell(script.CountsHold, "its nodes do not report their applied index")
		return
	}
	for _, n := range w.Running() {
		if behind := uint64(w.Commit - min(n.Seen.Applied, w.Commit)); !want.Holds(behind) {
			x.r.unmet(script.CountsHold, fmt.Sprintf("%v has not applied %d of %d committed entries, expected a lag %v %d",
				n.ID, behind, w.Commit, want.Op, want.Value), n.ID)
			return
		}
	}
}

// members judges whether the members are the nodes named.
func (x *expectations) members(want []raft.NodeID) {
	config := x.r.watch.Members.Configuration
	if config.Joint() || len(config.Learners) > 0 || !slices.EqualFunc(config.Voters, want, func(m raft.Member, id raft.NodeID) bool { return m.ID == id }) {
		x.r.unmet(script.MembersAgree, fmt.Sprintf("the members are %v, expected %s", config, strings.Trim(fmt.Sprint(want), "[]")))
	}
}

// counts judges comparisons over a window, from just after the events at its start to just after those at its end.
func (x *expectations) counts(want *script.Counts) {
	before := make([]uint64, len(want.Comparisons))
	judge := func() {
		for i, c := range want.Comparisons {
			if !x.r.watch.Tells(c.Metric) {
				x.r.cannotTell(script.CountsHold, "its nodes do not report "+c.Metric.String())
				continue
			}
			if s := x.r.opts.Subject; s != nil && s.Plain && c.Metric == script.Bytes && x.r.scenario.Clients.ValueSize > 0 {
				x.r.cannotTell(script.CountsHold, "its clients ignore value_size")
				continue
			}
			if x.r.dependsOnTiming(c.Metric) {
				x.r.cannotTell(script.CountsHold, "the subject has its own timing, which changes the amount of traffic")
				continue
			}
			if c.Metric == script.LogEntries && x.r.scenario.Cluster.SnapshotEvery > 0 && x.r.play.KeepsLog() {
				x.r.cannotTell(script.CountsHold, "its nodes take no snapshots")
				continue
			}
			count := x.r.watch.Metric(c.Metric)
			if c.Metric != script.LogEntries { // which is a height, and not counted
				count -= before[i]
			}
			if !c.Holds(count) {
				x.r.unmet(script.CountsHold, fmt.Sprintf("%d %v %s, expected %v", count, c.Metric, span(want), c))
				return
			}
		}
	}
	if want.To == 0 {
		x.end = append(x.end, judge)
		return
	}
	if want.From > 0 {
		x.timed = append(x.timed, judgement{want.From, func() {
			for i, c := range want.Comparisons {
				before[i] = x.r.watch.Metric(c.Metric)
			}
		}})
	}
	x.timed = append(x.timed, judgement{want.To, judge})
}

func span(c *script.Counts) string {
	if c.To == 0 {
		return "in the run"
	}
	return fmt.Sprintf("from %v to %v", c.From, c.To)
}

// replicasIdentical judges whether the replicas that run hold the same, having applied the same. Where liveness has found no quorum that
// has its data, and indeed no leader gets on, who is behind stays behind, and only those are compared that have applied the same.
func (x *expectations) replicasIdentical() {
	nodes := x.r.watch.Running()
	if !x.r.liveness.hopeless || x.r.getsOn() {
		x.r.sameReplicas(nodes)
		return
	}
	for k, n := range nodes {
		alike := func(other *watch.Node) bool { return other.Seen.Applied == n.Seen.Applied }
		if before := slices.IndexFunc(nodes[:k], alike); before >= 0 {
			x.r.sameReplicas([]*watch.Node{nodes[before], n})
		}
	}
}

// sameReplicas judges whether replicas have applied and hold the same.
func (r *Run) sameReplicas(nodes []*watch.Node) {
	var first *watch.Node
	for _, n := range nodes {
		if first == nil {
			first = n
			continue
		}
		switch {
		case n.Seen.Applied != first.Seen.Applied:
			r.unmet(script.ReplicasAgree, fmt.Sprintf("%v has applied entries up to %d, %v up to %d",
				first.ID, first.Seen.Applied, n.ID, n.Seen.Applied), first.ID, n.ID)
			return
		case !watch.SameStore(first, n):
			// No missing feature excuses replicas that have diverged.
			r.watch.Violated(script.ReplicasAgree,
				fmt.Sprintf("%v and %v have different state after applying the same %d entries",
					first.ID, n.ID, n.Seen.Applied), first.ID, n.ID)
			return
		}
	}
}
