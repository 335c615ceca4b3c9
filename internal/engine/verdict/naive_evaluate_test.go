package verdict_test

import (
	"cmp"
	"slices"
	"time"

	"raftsim/checker"
	"raftsim/internal/model/script"
	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

// This file evaluates expectations over a recording, from their definitions in docs/reference/scenarios.md.

type truth string

const (
	holds    truth = "holds"
	violated truth = "violated"
	// open means that the recording does not decide the expectation.
	open truth = "open"
)

// agreed combines the outcomes of all readings that the recording allows.
func agreed(outcomes ...bool) truth {
	switch {
	case !slices.Contains(outcomes, false):
		return holds
	case !slices.Contains(outcomes, true):
		return violated
	}
	return open
}

const forever = 1000 * time.Hour

func (r *recording) evaluate(want script.Want) truth {
	switch w := want.(type) {
	case script.LeaderElected:
		if w.By.End { // an election may still be to come
			return agreed(r.last().leader() != raftdef.None, r.mayGetLeader())
		}
		return agreed(r.at(w.By.At).leader() != raftdef.None, r.at(w.By.At-1).leader() != raftdef.None)
	case script.LeaderIs:
		return agreed(r.always(w.By, w.From, w.To, func(f *frame) bool {
			return f.leader() != raftdef.None && selects(w.Nodes(), f.nodes[f.leader()-1])
		}))
	case script.After:
		return r.after(w)
	case script.Never:
		return agreed(!slices.ContainsFunc(r.frames, func(f frame) bool {
			return f.at <= r.scenario.Duration && f.inState(w.States[0])
		}))
	case script.NoLeader:
		return agreed(r.always(w.By, w.From, w.To, func(f *frame) bool {
			return !slices.ContainsFunc(f.nodes, func(l scenarios.NodeView) bool {
				inTerm := func(n scenarios.NodeView) bool { return n.Up && n.Term == l.Term }
				chosen := w.On == nil || selects(*w.On, l)
				return chosen && runs(l) && l.Role == raftdef.Leader && (w.SteppedDown || f.majority(inTerm))
			})
		}))
	case script.LeaderWithin:
		return r.leaderWithin(w)
	case script.Members:
		return agreed(r.always(w.By, 0, 0, func(f *frame) bool {
			is := func(m raftdef.Member, id raftdef.NodeID) bool { return m.ID == id }
			voters := w.Nodes == nil || !f.members.Joint() && slices.EqualFunc(f.members.Voters, w.Nodes, is)
			return voters && slices.EqualFunc(f.members.Learners, w.Learners, is)
		}))
	case script.ReplicasIdentical:
		same := func(a, b scenarios.NodeView) bool { return a.Applied == b.Applied && a.Digest == b.Digest }
		return agreed(len(slices.CompactFunc(r.last().runningMembers(), same)) <= 1)
	case script.Lag:
		holds := func(withRestarted bool) bool {
			return r.always(w.By, w.From, w.To, func(f *frame) bool {
				return !slices.ContainsFunc(f.runningMembers(), func(n scenarios.NodeView) bool {
					chosen := w.On == nil || selects(*w.On, n)
					if chosen && !withRestarted && n.Boots > 1 {
						boot := r.at(max(f.at-5*r.scenario.Cluster.ElectionTimeout.Max, 0)).nodes[n.ID-1].Boots
						chosen = boot == n.Boots
					}
					return chosen && !compare(f.counts[script.Commits]-uint64(n.Applied), w.Lag.Op, w.Lag.Value)
				})
			})
		}
		return agreed(holds(true), holds(false)) // a node that has just restarted may still be booting
	case script.Counts:
		return r.count(w)
	case script.Timing:
		return agreed(r.timing(&w, false), r.timing(&w, true))
	}
	return open
}

func selects(s script.Selector, n scenarios.NodeView) bool {
	return s.Node == n.ID || s.Kind == script.SelFollowers && n.Role == raftdef.Follower ||
		slices.ContainsFunc(s.List, func(part script.Selector) bool { return selects(part, n) })
}

func (f *frame) inState(name string) bool {
	if name == script.StateAllDown {
		return f.at > 0 && !slices.ContainsFunc(f.nodes, func(n scenarios.NodeView) bool { return n.Up })
	}
	return slices.ContainsFunc(f.nodes, func(n scenarios.NodeView) bool { return n.Base > 0 })
}

// after assumes that the timeline has one await, for an election.
func (r *recording) after(a script.After) truth {
	timeline := r.scenario.Timeline
	await := timeline[slices.IndexFunc(timeline, func(e script.Entry) bool { return e.Action.Verb() == "await" })]
	before := r.at(await.Trigger.From).counts[script.Elections]
	i := slices.IndexFunc(r.frames, func(f frame) bool { return f.counts[script.Elections] > before })
	if i < 0 {
		return holds // there is nothing to fail
	}
	start, last := r.frames[i].at, forever
	switch w := a.Want.(type) {
	case script.LeaderElected:
		w.By.At += start
		a.Want, last = w, w.By.At
	case script.LeaderIs:
		w.From, w.To = start+w.From, start+w.To
		a.Want, last = w, w.To
	case script.Counts:
		w.From, w.To = start+w.From, start+w.To
		a.Want, last = w, w.To
	case script.Timing:
		w.From, w.To = start+w.From, start+w.To
		a.Want, last = w, w.To
	}
	if last > r.scenario.Duration {
		return open // the run continues beyond the recording
	}
	return r.evaluate(a.Want)
}

// mayGetLeader reports whether the run has ended too soon to show that no leader will come.
func (r *recording) mayGetLeader() bool {
	recently := r.scenario.Duration - 4*r.scenario.Cluster.ElectionTimeout.Max
	changed := slices.ContainsFunc(r.frames, func(f frame) bool {
		return f.at > recently && (f.leader() != raftdef.None || !f.connected() || f.delivers != r.last().delivers)
	})
	return r.last().connected() && changed || r.at(r.scenario.Duration-1).leader() != raftdef.None
}

func compare[T cmp.Ordered](a T, op script.CompareOp, b T) bool {
	return map[string]bool{"<": a < b, "<=": a <= b, "==": a == b, "!=": a != b, ">=": a >= b, ">": a > b}[op.String()]
}

func (r *recording) leaderWithin(w script.LeaderWithin) truth {
	var event uint64
	for _, s := range r.started {
		if r.scenario.Timeline[s.Entry].Action.Verb() == w.Of {
			event = max(event, uint64(s.Event))
		}
	}
	from := slices.IndexFunc(r.frames, func(f frame) bool { return f.event == event })
	if from < 0 {
		return open
	}
	led := func(f frame) bool {
		l := f.leader()
		return l != raftdef.None && uint64(f.nodes[l-1].Term) <= r.frames[from].counts[script.Terms]+w.Terms
	}
	// A leader from before the action counts only if it lasts.
	pending := r.last().leader() == raftdef.None && r.mayGetLeader()
	return agreed(pending || slices.ContainsFunc(r.frames[from:], led), led(*r.last()))
}

func (r *recording) count(w script.Counts) truth {
	c := w.Comparisons[0]
	if w.On != nil {
		return agreed(compare(r.countOn(w, cmp.Or(w.To, forever)), c.Op, c.Value),
			compare(r.countOn(w, cmp.Or(w.To, r.scenario.Duration)), c.Op, c.Value))
	}
	total := r.at(cmp.Or(w.To, forever)).counts[c.Metric]
	if w.From > 0 && c.Metric != script.LogEntries {
		total -= r.at(w.From).counts[c.Metric]
	}
	transfers := func(e script.Entry) bool { return e.Action.Verb() == "transfer" }
	if c.Metric == script.Transfers && slices.ContainsFunc(r.scenario.Timeline, transfers) {
		// The recording has the messages that arrived, but not when they were sent, nor the lost ones.
		if w.From > 0 {
			total = 0
		}
		return agreed(compare(total, c.Op, c.Value), compare(c.Value+1, c.Op, c.Value))
	}
	if c.Metric == script.SplitVotes || c.Metric == script.Overwrites {
		return agreed(compare(0, c.Op, c.Value), compare(total, c.Op, c.Value))
	}
	// The end comes before the requests of the progress check, which the recording includes.
	if w.To == 0 {
		return agreed(compare(total, c.Op, c.Value), compare(r.at(r.scenario.Duration).counts[c.Metric], c.Op, c.Value))
	}
	return agreed(compare(total, c.Op, c.Value))
}

// countOn counts for the nodes under `on`, up to a time.
func (r *recording) countOn(w script.Counts, to time.Duration) (total uint64) {
	m := w.Comparisons[0].Metric
	for _, node := range script.Parts(*w.On) {
		var own, before frame
		var was scenarios.NodeView
		for _, f := range r.frames {
			if f.at > to || len(f.nodes) == 0 || !f.nodes[node.Node-1].Up {
				continue
			}
			own.countChanges(&was, &f.nodes[node.Node-1])
			was = f.nodes[node.Node-1]
			if w.From > 0 && f.at <= w.From {
				before = own
			}
		}
		if count := own.counts[m] - before.counts[m]; m == script.Terms {
			total = max(total, count)
		} else {
			total += count
		}
	}
	return total
}

type span struct{ start, end time.Duration }

// timing evaluates a bound. Where the recording leaves a doubt, worst chooses the longer outage.
func (r *recording) timing(w *script.Timing, worst bool) bool {
	outages, first := r.leaderless(worst), forever
	if i := slices.IndexFunc(r.frames, func(f frame) bool { return f.leader() != raftdef.None }); i >= 0 {
		first = r.frames[i].at
	}
	window := span{w.From, w.To}
	if w.To == 0 {
		window = span{first % forever, forever}
	}
	switch w.Measure {
	case script.FirstLeader:
		return compare(first, w.Limits[0].Op, w.Limits[0].Value)
	case script.Latency, script.Abandoned:
		return r.requests(w, window, worst)
	case script.Downtime:
		outages = r.downtimes(worst)
	default:
	}
	var longest, total time.Duration
	limit := w.Limits[0]
	for _, o := range outages {
		if o.start >= window.end {
			continue
		}
		end := min(o.end, r.nextFault(window.end, w.Measure == script.Downtime))
		if script.IsLowerBound(limit.Op) {
			end = min(end, window.end)
		}
		length := max(end-max(o.start, window.start), 0)
		longest, total = max(longest, length), total+length
	}
	if w.Measure == script.Leaderless {
		longest = total
	}
	return compare(longest, limit.Op, limit.Value)
}

// nextFault returns the first fault from a time on that breaks the quorum, or stops anything under a leader.
func (r *recording) nextFault(from time.Duration, ofClients bool) time.Duration {
	next := forever
	for _, s := range r.started {
		e := &r.scenario.Timeline[s.Entry]
		if cut, _ := e.Action.(script.Cut); ofClients && s.At < from && cut.From.Kind == script.SelClients &&
			!e.Trigger.Ends() {
			return forever
		}
		stops := slices.Contains([]string{"crash", "pause", "partition", "cut"}, e.Action.Verb())
		stops = (stops && r.at(s.At-1).leader() != raftdef.None) || !r.at(s.At).connected()
		if s.At >= from && stops && r.at(s.At-1).connected() {
			next = min(next, s.At)
		}
	}
	return next
}

func (r *recording) leaderless(worst bool) (outages []span) {
	led, lost := false, time.Duration(0)
	for i := range r.frames {
		switch f := &r.frames[i]; {
		case f.leader() != raftdef.None && !led:
			led, outages = true, append(outages, span{lost, f.at})
		case f.leader() == raftdef.None && led && f.at <= r.scenario.Duration:
			led, lost = false, f.at
		}
	}
	switch {
	case led:
		return outages
	case worst || !r.last().connected():
		return append(outages, span{lost, forever})
	}
	return append(outages, span{lost, max(r.last().at, r.scenario.Duration)})
}

// waitEnd returns the end of a wait that is unfinished when the clients stop. A run with a limit follows it further
// than the recording does.
func (r *recording) waitEnd(worst bool) time.Duration {
	f := r.last()
	if !f.connected() || !slices.Contains(f.delivers[0][:], true) || worst {
		return forever
	}
	return r.scenario.Duration
}

// stranded reports whether a client cannot reach the last leader. That leaves a doubt if the leader came only after
// the duration, or if another node could forward the request.
func (r *recording) stranded(client uint64, worst bool) bool {
	f, leader := r.last(), r.last().leader()
	forwards := func(n scenarios.NodeView) bool { return f.reaches[client][n.ID] && f.delivers[n.ID][leader] }
	return leader != raftdef.None && !f.reaches[client][leader] &&
		(worst || leader == r.at(r.scenario.Duration).leader() && !slices.ContainsFunc(f.nodes, forwards))
}

// downtimes assumes clients that only write.
func (r *recording) downtimes(worst bool) (outages []span) {
	ends := []time.Duration{r.waitEnd(worst)}
	for _, o := range r.ops {
		if !o.Unknown && o.Op == kv.Put {
			ends = append(ends, o.Return)
		}
	}
	slices.Sort(ends[1:])
	previous := time.Duration(0)
	for _, end := range append(ends[1:], ends[0]) {
		start := end
		for i, o := range r.ops {
			if until, _ := r.outcome(i, worst); until > previous {
				start = min(start, max(o.Call, previous))
			}
		}
		outages, previous = append(outages, span{start, end}), end
	}
	return outages
}

// outcome returns the end of an operation, and whether it was given up or can never be answered.
func (r *recording) outcome(i int, worst bool) (end time.Duration, failed bool) {
	o, later := r.ops[i], r.ops[i+1:]
	next := slices.IndexFunc(later, func(other checker.Operation) bool { return other.Client == o.Client })
	switch {
	case !o.Unknown:
		return o.Return, false
	case next >= 0: // a client that is behind its rate continues at once
		return later[next].Call, true
	case r.stranded(o.Client, worst):
		return forever, true
	}
	return max(r.waitEnd(worst), r.last().at+1), r.waitEnd(worst) == forever
}

func (r *recording) requests(w *script.Timing, window span, worst bool) bool {
	var latencies []time.Duration
	var abandoned uint64
	for i, o := range r.ops {
		end, failed := r.outcome(i, worst)
		if o.Call >= window.end || end < window.start || w.Op != "" && w.Op != o.Op.String() {
			continue
		}
		if failed {
			end, abandoned = forever, abandoned+1
		} else if o.Unknown {
			end = r.scenario.Duration
		}
		latencies = append(latencies, end-max(o.Call, window.start))
	}
	if len(latencies) == 0 {
		return worst // nothing to examine
	}
	if w.Measure == script.Abandoned {
		return compare(abandoned, w.Count.Op, w.Count.Value)
	}
	limit := w.Limits[0]
	percentile := func(all []time.Duration) time.Duration {
		return slices.Sorted(slices.Values(all))[(len(all)*int(limit.Quantile)-1)/1_000_000]
	}
	due := slices.Concat(latencies, r.unsent(w, window, worst))
	return compare(max(percentile(latencies), percentile(due)), limit.Op, limit.Value)
}

// unsent returns the waits of the requests that fell due between a client's call and its next answer.
func (r *recording) unsent(w *script.Timing, window span, worst bool) (waits []time.Duration) {
	clients := &r.scenario.Clients
	interval := clients.Every
	waitingSince := map[uint64]time.Duration{}
	for i, o := range r.ops {
		start, gaveUp := waitingSince[o.Client]
		if !gaveUp {
			start = o.Call
		}
		end := o.Return
		if o.Unknown {
			end = r.waitEnd(worst)
		}
		hasNext := slices.ContainsFunc(r.ops[i+1:], func(next checker.Operation) bool { return next.Client == o.Client })
		if o.Unknown && hasNext {
			waitingSince[o.Client] = start
			continue
		}
		delete(waitingSince, o.Client)
		if int(o.Client) > clients.Count || w.Limits[0].Percentile() == "max" {
			continue
		}
		for due := max(start, window.start) + interval; due < min(end, window.end, 100*r.scenario.Duration); due += interval {
			waits = append(waits, end-due)
		}
	}
	if w.Op == "" {
		return waits
	}
	// The operation has its share of them, evenly spread from the longest on.
	var own []time.Duration
	slices.Sort(waits)
	for i, wait := range slices.Backward(waits) {
		if (len(waits)-i)*int(clients.Mix.Share(w.Op))/1_000_000 > len(own) {
			own = append(own, wait)
		}
	}
	return own
}
