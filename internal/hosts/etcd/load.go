package etcd

import (
	"fmt"
	"slices"
	"time"

	"raftsim/internal/engine/workload"
	"raftsim/internal/hosts/etcd/api"
	"raftsim/internal/hosts/etcd/check"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// Requests per election timeout, over all members.
const lightRate, fullRate = 1, 10

// Load is the workload of one run.
type Load struct {
	env        workload.Env
	activities []string
	// light is set for a scenario that does not list its activities. Its clients send fewer requests, and catch up on
	// all keys now and then instead of watching them all the time.
	light bool
	// unit is the shortest election timeout, and interval the mean time between one client's requests.
	unit, interval time.Duration
	history        check.History
	moments        int
	// clients holds each member's latest client.
	clients [sim.MaxNodes + 1]*client

	// revision, term and compacted are the highest that any response has shown.
	revision, compacted int64
	term                uint64
	// seen holds the latest version of each key that a response has shown. Comparisons are built from it.
	seen map[string]api.KeyValue
	// recorded is the last revision that each member's watch of all keys has received.
	recorded [sim.MaxNodes + 1]int64
	// values counts the values written, and leaseIDs the leases requested.
	values, leaseIDs int64
	leases           []*lease
	// broken lists the watches that wait to be resumed.
	broken []api.Watch
	// lullUntil is the end of a period without writes.
	lullUntil time.Duration
	// crashes lists the times of the timeline's crashes at which no compaction has been aimed yet.
	crashes []time.Duration
	backlog backlogState

	stopped bool
	// auditing lists the clients whose final requests have not ended.
	auditing []*client
}

// NewLoad returns the workload with the given activities. It sends nothing until a member is attached.
func NewLoad(env workload.Env, activities []string) *Load {
	sc := env.Scenario
	l := &Load{env: env, activities: activities, unit: sc.Cluster.ElectionTimeout.Min, seen: map[string]api.KeyValue{}}
	rate := time.Duration(fullRate)
	if l.light = sc.Clients.API == ""; l.light {
		rate = lightRate
	}
	// Very short timeouts do not raise the rate further, because each request costs real time.
	l.unit = max(l.unit, 500*time.Millisecond)
	l.interval = l.unit * time.Duration(sc.Cluster.Nodes) / rate
	l.history.ElectionTimeout = sc.Cluster.ElectionTimeout.Max
	l.history.SkewedClocks = script.AltersClocks(sc)
	for i := range sc.Timeline {
		switch a := sc.Timeline[i].Action.(type) {
		case script.Crash:
			if t := &sc.Timeline[i].Trigger; t.Kind == script.At || t.Kind == script.During {
				l.crashes = append(l.crashes, t.From)
			}
		case script.SetClock:
			l.history.SkewedClocks = true
		case script.SetTimeouts:
			if a.Election != nil {
				l.history.ElectionTimeout = max(l.history.ElectionTimeout, a.Election.Max)
			}
		}
	}
	return l
}

func (l *Load) has(oneOf ...activity) bool {
	return slices.ContainsFunc(oneOf, func(a activity) bool { return slices.Contains(l.activities, string(a)) })
}

func (l *Load) now() time.Duration { return l.env.World.Now() }

func (l *Load) moment() check.Moment {
	l.moments++
	return check.Moment{Seq: l.moments, At: l.now(), Event: uint64(l.env.World.Event())}
}

// dice draws from the stream of one decision site.
type dice struct {
	world   *sim.World
	purpose string
}

func (l *Load) dice(purpose string) dice { return dice{l.env.World, "etcd " + purpose} }

func (d dice) below(n int64) int64 { return int64(d.world.Draw(d.purpose, uint64(max(n, 1)))) }

func (d dice) chance(percent int64) bool { return d.below(100) >= 100-percent }

// around returns a time between a half and one and a half of the mean.
func (d dice) around(mean time.Duration) time.Duration {
	return mean/2 + time.Duration(d.below(int64(mean)))
}

func one[T any](d dice, of ...T) T { return of[d.below(int64(len(of)))] }

// learn keeps what a response shows about the store.
func (l *Load) learn(o *check.Op) {
	r := &o.Response
	l.revision, l.term = max(l.revision, r.Revision), max(l.term, r.Term)
	if leader := l.env.Watch.Leader(); leader != raftdef.None {
		l.term = max(l.term, uint64(l.env.Watch.Node(leader).Seen.Term))
	}
	o.Outdated, o.ByLeader = r.Term < l.term, l.env.Watch.Leader() == o.Node
	if q, ok := o.Request.(*api.Compact); ok {
		l.compacted = max(l.compacted, q.Revision)
	}
}

// Stop implements [workload.APIClients].
func (l *Load) Stop() { l.stopped = true }

// Disturbed implements [workload.APIClients].
func (l *Load) Disturbed() { l.history.Disturbances = append(l.history.Disturbances, l.now()) }

// Audit implements [workload.APIClients].
func (l *Load) Audit() (done func() bool) {
	for _, c := range l.clients {
		if c != nil && c.running() && !l.env.World.Paused(c.Node) {
			l.auditing = append(l.auditing, c)
			c.enter(c.audit)
		}
	}
	return func() bool { return !slices.ContainsFunc(l.auditing, (*client).running) }
}

// Check implements [workload.APIClients].
func (l *Load) Check() workload.APIResult {
	checked := check.Run(&l.history)
	result := Report(&l.history, checked)
	for _, c := range l.auditing {
		if c.awaitsWatches {
			result.Untried = append(result.Untried,
				fmt.Sprintf("the run ended before the watches on %v could be checked for a stall", c.Node))
		}
	}
	if l.has(backlog) && l.backlog.completed == 0 {
		result.Untried = append(result.Untried, fmt.Sprintf("no member missed a %s of %d entries", backlog,
			backlogEntries))
	}
	l.env.Watch.Note("etcd: %d requests and %d watches; %d responses verified, %d skipped for unseen revisions",
		len(l.history.Ops), len(l.history.Watches), checked.Verified, checked.Skipped)
	return result
}

// Report converts the result of checking a history, and names the limits of that check.
func Report(h *check.History, checked check.Result) workload.APIResult {
	result := workload.APIResult{Verified: checked.Verified}
	for _, v := range checked.Violations {
		result.Violations = append(result.Violations, workload.APIViolation(v))
	}
	if h.SkewedClocks && slices.ContainsFunc(h.Ops, requestsLease) {
		result.Exemptions = append(result.Exemptions, "lease-clocks")
	}
	if checked.Skipped > 0 {
		result.Exemptions = append(result.Exemptions, "unseen-revisions")
	}
	if checked.Truncated {
		result.Incomplete = "after a broken revision"
	}
	return result
}

func requestsLease(o *check.Op) bool {
	_, ok := o.Request.(*api.Grant)
	return ok
}
