package generate

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"raftsim/internal/generate/effect"
	"raftsim/internal/generate/faultmodel"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

// Setup is the input of the generators that write their scenarios for one cluster and one subject. The zero value
// stands for the built-in Raft, with a cluster that the seed chooses.
type Setup struct {
	// Base, if not nil, has the user's cluster, network and clients. Fixed lists the sections and keys that keep their
	// values, such as "network" or "cluster.nodes". The seed chooses the others.
	Base  *script.Scenario
	Fixed []string

	Subject *subject.Subject
	Faults  Selection

	// turn is nil if the seed chooses the activities.
	turn *turn
}

// free reports whether the generator may choose the values of all the keys.
func (u *Setup) free(keys ...string) bool {
	return !slices.ContainsFunc(keys, func(key string) bool {
		return slices.ContainsFunc(u.Fixed, func(fixed string) bool {
			return strings.HasPrefix(key+".", fixed+".") || strings.HasPrefix(fixed, key+".")
		})
	})
}

// choose sets the value of a key, unless the user has fixed it.
func choose[T any](u *Setup, key string, field *T, value T) {
	if u.free(key) {
		*field = value
	}
}

// configure fills in everything but the timeline. Times are in the subject's own scale, so that the scenario needs no
// stretching, which would move its faults away from the deadlines.
func (u *Setup) configure(w *world) {
	if base := u.Base; base != nil {
		s := w.s
		s.Cluster, s.Network, s.Clients, s.Knobs, s.Shape = base.Cluster, base.Network, base.Clients, base.Knobs, base.Shape
		s.Mutant, s.Subject, s.Needs, s.Expect = base.Mutant, base.Subject, base.Needs, timeless(base.Expect)
		s.Cluster.Late = 0
		for _, e := range base.Timeline {
			if !DescribesCluster(e) {
				continue
			}
			if setting, remains := lastingPart(e, base.Timeline); remains {
				keepSetting(s, setting)
			}
		}
		s.Expect = slices.Insert(s.Expect, len(s.Expect)-1, script.Expectation{Want: script.ReplicasIdentical{}})
	}
	u.chooseSize(w)
	u.chooseTiming(w)
	u.chooseOptions(w)
	if w.kind == expiriesName && effect.OffersOwnTimeouts(u.Subject) {
		choose(u, "cluster."+script.OwnTimeouts, &w.s.Cluster.OwnTimeouts, true)
	}
	u.chooseClients(w)
	u.prepareTurn(w)
	w.loss = (w.s.Cluster.Nodes - 1) / 2
}

// DescribesCluster reports whether the generators that take a user's cluster keep an entry of its timeline.
func DescribesCluster(e script.Entry) bool {
	return e.ConfiguresFirstBoot() || script.IsLastingSetting(e)
}

// keepSetting adds such an entry to a scenario. The speed of all disks or all links becomes a setting instead, so that
// the generated times allow for it, and the check of progress does not heal it.
func keepSetting(s *script.Scenario, e script.Entry) {
	overrides := slices.ContainsFunc(s.Timeline, func(earlier script.Entry) bool {
		return earlier.Action.Verb() == e.Action.Verb()
	})
	everywhere := e.On.Kind == script.SelAll && !overrides
	switch a := e.Action.(type) {
	case script.SetDisk:
		if everywhere && a.Sync != nil {
			s.Cluster.DiskSync = span(max(a.Sync.Min, time.Microsecond), max(a.Sync.Max, time.Microsecond))
			a.Sync = nil
		}
		if a == (script.SetDisk{}) {
			return
		}
		e.Action = a
	case script.SetNetwork:
		if n, c := &s.Network, &a.Change; everywhere && a.From == nil && n.Topology == nil {
			n.Latency, n.Tail = *cmp.Or(c.Latency, &n.Latency), *cmp.Or(c.Tail, &n.Tail)
			n.Bandwidth = *cmp.Or(c.Bandwidth, &n.Bandwidth)
			c.Latency, c.Tail, c.Bandwidth = nil, nil, nil
		}
		if a.Change == (script.NetworkChange{}) {
			return
		}
		e.Action = a
	}
	s.Timeline = append(s.Timeline, e)
}

// setsOwnTimeouts reports whether an entry gives nodes their timeouts from the start, with no end.
func setsOwnTimeouts(e script.Entry) bool {
	_, ok := e.Action.(script.SetTimeouts)
	return ok && script.IsLastingSetting(e)
}

func (u *Setup) chooseSize(w *world) {
	caps, nodes := u.Subject.Capabilities(), &w.s.Cluster.Nodes
	if !u.free("cluster.nodes", "network.regions", "network.links") && u.Base != nil && caps.Cluster.Size == 0 {
		return
	}
	*nodes = one(w.roll("size"), 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 5, 5, 5, 5, 4, 4, 2, 1)
	if caps.Has(capability.Costly) && u.turn != nil && u.turn.alone { // a bare majority shows the most in few runs
		*nodes = minServers
	}
	if caps.Has(capability.Founders) || caps.Has(capability.Costly) || u.turn != nil {
		*nodes = max(*nodes, minServers)
	}
	if caps.Cluster.Size > 0 {
		*nodes = caps.Cluster.Size
	}
}

func (u *Setup) chooseTiming(w *world) {
	d, c, caps := w.roll("timing"), &w.s.Cluster, u.Subject.Capabilities()
	if u.free("cluster.election_timeout", "cluster.heartbeat", "cluster.lease", "network.latency", "network.links",
		"cluster.disk_sync") {
		low := one[time.Duration](d, 150, 150, 150, 100, 300, 50, 1000) * time.Millisecond
		spread := one(d, low, low, low, low/2, low/4, 2*low)
		if caps.Has(capability.Streams) { // TCP retransmits after 200 ms
			low = one[time.Duration](d, 750, 500, 1000) * time.Millisecond
		}
		if !caps.Has(capability.Internals) { // most Rafts take only the lower end
			spread = low
		}
		c.ElectionTimeout = span(low, low+spread)
	} else if low := 5 * roundTripOf(w.s); u.free("cluster.election_timeout") && low > c.ElectionTimeout.Min {
		c.ElectionTimeout = span(low, 2*low)
	}
	choose(u, "cluster.heartbeat", &c.Heartbeat, c.ElectionTimeout.Min/one[time.Duration](d, 5, 3, 3, 5, 10))
	if u.free("cluster.heartbeat") {
		c.Heartbeat = max(c.Heartbeat.Truncate(time.Millisecond), time.Millisecond)
	}
	w.s = faultmodel.WithTimeouts(w.s, u.Subject)

	timeout := w.s.Cluster.ElectionTimeout
	slowest := timeout.Min / one[time.Duration](d, 30, 15, 15, 10, 150)
	if spread := timeout.Max - timeout.Min; spread > 0 { // see leastSpread
		slowest = min(slowest, spread/4)
	}
	if !caps.Has(capability.Logs) { // a program's RPC deadlines need not grow with its election timeout
		slowest = min(slowest, 30*time.Millisecond)
	}
	slowest = max(caps.Cluster.FitLatency(slowest).Truncate(10*time.Microsecond), 10*time.Microsecond)
	choose(u, "network.latency", &w.s.Network.Latency, span(one(d, slowest/10, slowest/2, slowest), slowest))
	if u.free("network.latency") {
		fitLatency(w.s)
	}
	if u.free("network") && d.chance(15) {
		n := &w.s.Network
		*one(d, &n.Loss, &n.Duplicate, &n.Reorder) = percent(3)
	}
}

func (u *Setup) chooseOptions(w *world) {
	d, c := w.roll("options"), &w.s.Cluster
	choose(u, "cluster.pre_vote", &c.PreVote, d.chance(50))
	choose(u, "cluster.reads", &c.Reads, one(d, script.ReadsLog, script.ReadsIndex, script.ReadsLease))
	if u.inTurn(leaseExpiry) {
		choose(u, "cluster.reads", &c.Reads, script.ReadsLease)
	}
	choose(u, "cluster.check_quorum", &c.CheckQuorum, d.chance(50) || c.Reads == script.ReadsLease || u.inTurn(removal))
	if c.Reads == script.ReadsLease {
		choose(u, "cluster.lease", &c.Lease, c.ElectionTimeout.Min)
		choose(u, "cluster.clock_drift", &c.ClockDrift, one(d, script.PPM(1000), percent(10), percent(30)))
	}
	choose(u, "cluster.max_inflight", &c.MaxInflight, one(d, 0, 0, 0, 2, 1))
	choose(u, "cluster.session_ttl", &c.SessionTTL, one(d, 0, 0, 0, 0, 0, 0, 0, 3*c.ElectionTimeout.Max))
}

// chooseClients leaves some clusters idle apart from bursts, because appends can stand in for missing heartbeats and
// retries. In a few, appends are more frequent than heartbeats.
func (u *Setup) chooseClients(w *world) {
	d, c, timeout := w.roll("clients"), &w.s.Clients, w.s.Cluster.ElectionTimeout
	choose(u, "clients.count", &c.Count, one(d, 1, 2, 2))
	choose(u, "clients.rate", &c.Every, asRate(one(d, timeout.Min, timeout.Min, timeout.Min/2, timeout.Min/5, 0, 0)))
	choose(u, "clients.keys", &c.Keys, one(d, 1, 2, 4))
	choose(u, "clients.timeout", &c.Timeout, max(one(d, timeout.Max, timeout.Min, 4*timeout.Max), 3*roundTripOf(w.s)))
	choose(u, "clients.mix", &c.Mix, one(d,
		script.Mix{Get: percent(50), Put: percent(50)}, script.Mix{Get: percent(75), Put: percent(25)},
		script.Mix{Get: percent(40), Put: percent(30), Append: percent(20), CAS: percent(10)}))
	choose(u, "clients.reads_anywhere", &c.ReadsAnywhere, d.chance(50))
	choose(u, "clients.probe_stale", &c.ProbeStale, d.chance(30) || w.s.Cluster.Reads == script.ReadsLease ||
		!u.Subject.Capabilities().Has(capability.Logs))
}

// asRate rounds an interval to one that a file can state as a rate.
func asRate(every time.Duration) time.Duration {
	const unit = 1000 * time.Second
	if every == 0 {
		return 0
	}
	return unit / max(unit/every, 1)
}

// roundTripOf returns an upper bound for a request, a sync and the reply on the slowest link.
func roundTripOf(s *script.Scenario) time.Duration {
	slowest := s.Network.Latency.Max
	if topology := s.Network.Topology; topology != nil {
		for _, link := range topology.Links {
			if latency := link.Change.Latency; latency != nil {
				slowest = max(slowest, latency.Max)
			}
		}
	}
	return 2*slowest + s.Cluster.SyncTime().Max
}
