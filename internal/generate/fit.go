package generate

import (
	"slices"
	"time"

	"raftsim/internal/generate/faultmodel"
	"raftsim/internal/generate/knobs"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

// Selection narrows or replaces a subject's fault model: Only lists the faults to inject instead of the model's, and
// Skip lists faults to leave out. The zero value selects the subject's model.
type Selection = faultmodel.Selection

// Fit adapts a generated scenario to a subject. It removes the faults that are not selected and the features that the
// subject lacks, adds selected faults that lie outside Raft's model, and stretches time to the subject's timeouts. It
// does not modify s.
func Fit(s *script.Scenario, seed uint64, under *subject.Subject, faults Selection) *script.Scenario {
	reference := under.Capabilities().Has(capability.Reference)
	if reference && len(faults.Only)+len(faults.Skip) == 0 && !slices.ContainsFunc(s.Timeline, rollsBack) {
		return withKnobs(s, seed, under)
	}
	f := fitter{world: world{seed: seed, kind: "fit", s: clone(s)}, under: under, faults: faults}
	if s.Generator() != "" { // a caller's own settings stay
		f.fitRareKeys()
	}
	f.fitCluster()
	f.fitNetwork()
	f.fitTimeline()
	f.addStorageFaults()
	f.fitTraits()
	f.s = faultmodel.Stretch(f.s, under)
	fitLatency(f.s)
	if under.Capabilities().Has(capability.Costly) {
		f.s = limitCrashLoops(f.s)
	}
	cluster := under.Capabilities().Cluster
	f.delayTimeline(max(cluster.Warmup, cluster.FormedBy(f.s.Cluster.Nodes)))
	// This follows the delay, which turns a clock's initial offset into a jump.
	f.s.Timeline = slices.DeleteFunc(f.s.Timeline, func(e script.Entry) bool {
		return faultmodel.BeyondLease(cluster.ClockDrift, &e) != ""
	})
	f.fitShape()
	return finish(f.s)
}

// withKnobs returns a scenario with generated values for the subject's knobs, if it has any.
func withKnobs(s *script.Scenario, seed uint64, under *subject.Subject) *script.Scenario {
	declared := under.Capabilities().Knobs()
	if len(declared) == 0 {
		return s
	}
	s = clone(s)
	s.Knobs = knobs.ForFuzz(declared, min(s.Cluster.Nodes, minServers), seed)
	return finish(s)
}

// rollsBack reports whether an entry is a disk rollback, which a corpus from an earlier release may contain.
func rollsBack(e script.Entry) bool {
	disk, ok := e.Action.(script.SetDisk)
	return ok && disk.Copied
}

type fitter struct {
	world
	under  *subject.Subject
	faults Selection
	// keepsSettings keeps the lasting settings at 0s, which no selection of faults removes.
	keepsSettings bool
}

func (f *fitter) forbids(fault subject.Fault) bool { return !f.faults.Allows(f.under, fault) }

func (f *fitter) fitCluster() {
	c := &f.s.Cluster
	caps := f.under.Capabilities()
	adds := f.under.Has(subject.Membership) && !caps.Cluster.Members.AmidFaults(script.Join{}).Open()
	if caps.Has(capability.OwnMembership) && !adds {
		c.Nodes = min(c.Nodes, maxReplicas)
	}
	if size := f.under.Capabilities().Cluster.Size; size > 0 {
		f.resize(size)
	}
	c.PreVote = c.PreVote && f.under.Has(subject.PreVote)
	c.CheckQuorum = c.CheckQuorum && f.under.Has(subject.CheckQuorum)
	if c.Reads == script.ReadsLease && (!c.CheckQuorum || !f.under.Has(subject.LeaseReads)) {
		c.Reads = script.ReadsIndex
		c.Lease, c.ClockDrift = 0, 0
	}
}

func (f *fitter) fitNetwork() {
	n := &f.s.Network
	if f.forbids(subject.FaultLoss) {
		n.Loss = 0
	}
	if f.forbids(subject.FaultDuplicate) {
		n.Duplicate = 0
	}
	if f.forbids(subject.FaultReorder) {
		n.Reorder = 0
	}
}

// fitLatency lowers a generated latency that is too long for the timeouts, which may be the subject's own. Healing
// keeps the latency, so it has to allow elections.
func fitLatency(s *script.Scenario) {
	const syncs = 3 * time.Millisecond // two, and a margin
	timeout, latency := s.Cluster.ElectionTimeout, &s.Network.Latency
	limit := min(timeout.Min-s.Cluster.Heartbeat-syncs, timeout.Max-timeout.Min) / 2
	if limit > 0 && latency.Max > limit {
		longest := max((limit / 2).Truncate(time.Microsecond), time.Microsecond)
		*latency = span(min(latency.Min, longest), longest)
	}
}

func (f *fitter) fitTimeline() {
	entries := f.s.Timeline
	f.s.Timeline = make([]script.Entry, 0, len(entries))
	for _, e := range entries {
		if f.reshuffles(e) && !f.under.Has(subject.Demotion) {
			continue
		}
		e.Action = f.weaken(e.Action)
		if timeout, ok := e.Action.(script.FireTimeout); ok && e.Trigger.After != "" && !f.supports(timeout) {
			e.Action = script.Transfer{To: timeout.Nodes} // the rest of the chain depends on this election
		}
		if f.supports(e.Action) || f.keepsSettings && f.keepsSetting(e) {
			f.s.Timeline = append(f.s.Timeline, e)
		}
	}
	// Dropping a join leaves entries that name a node which no longer exists.
	nodes := names(f.s)
	for i := range f.s.Timeline {
		if e := &f.s.Timeline[i]; e.Trigger.After != "" {
			e.Action = withoutAbsent(e.Action, nodes)
		}
	}
	f.s.Timeline = slices.DeleteFunc(f.s.Timeline, func(e script.Entry) bool {
		return highestNode(append(selectors(e.Action), e.On)) > nodes
	})
	if len(f.s.Timeline) == 0 {
		f.s.Timeline = nil // as when the scenario is read from a file
	}
}

// reshuffles reports whether an entry is a change of [reshuffle]. Other generated chains only add new nodes.
func (f *fitter) reshuffles(e script.Entry) bool {
	join, ok := e.Action.(script.Join)
	return ok && f.s.Generator() != "" && e.Trigger.After != "" && !newcomers(join, f.s.Cluster.Nodes)
}

// keepsSetting reports whether an entry is a lasting setting of the user's, to which no selection of faults applies.
func (f *fitter) keepsSetting(e script.Entry) bool {
	if setsOwnTimeouts(e) {
		return f.under.Has(subject.SetTimeouts)
	}
	return e.Position.Line > 0 && script.IsLastingSetting(e)
}

// withoutAbsent removes the nodes that never join from the groups of a chain's partition.
func withoutAbsent(action script.Action, nodes int) script.Action {
	partition, ok := action.(script.Partition)
	if !ok {
		return action
	}
	absent := func(s script.Selector) bool { return int(s.Node) > nodes }
	partition.Groups = slices.Clone(partition.Groups)
	for i := range partition.Groups {
		g := &partition.Groups[i]
		if present := slices.DeleteFunc(slices.Clone(g.List), absent); len(present) > 0 { // or else the entry is dropped
			g.List = present
		}
	}
	return partition
}

// weaken removes the part of an action that the subject does not support, if the rest is still useful.
func (f *fitter) weaken(action script.Action) script.Action {
	switch a := action.(type) {
	case script.Hold:
		if !f.under.Has(subject.NamedRPCs) {
			a.Messages = nil
		}
		return a
	case script.SetClock:
		if bound := f.under.Capabilities().Cluster.ClockDrift; bound != nil && a.Drift != nil {
			a.Drift = new(min(max(*a.Drift, -int64(*bound)), int64(*bound)))
		}
		return a
	case script.Configure:
		return f.receivedOptions(a)
	case script.Join:
		if !f.s.Cluster.CheckQuorum {
			a.InsteadOf = nil
		}
		a.Learner = a.Learner && f.under.Has(subject.Learners)
		return a
	}
	return action
}

// supports reports whether an action may follow the entries kept so far.
func (f *fitter) supports(action script.Action) bool {
	if feature := faultmodel.Feature(action); feature != "" && !f.under.Has(feature) {
		return false
	}
	if slices.ContainsFunc(faultmodel.Faults(action), f.forbids) || f.under.Capabilities().Action(action).Open() {
		return false
	}
	cluster := f.under.Capabilities().Cluster
	if cluster.Members.AmidFaults(action).Open() {
		return false
	}
	switch a := action.(type) {
	case script.Wipe: // with an empty disk, the founder's command line starts a second cluster
		return cluster.Founder == 0 || a.Nodes.Kind == script.SelNode && int(a.Nodes.Node) != int(cluster.Founder)
	case script.Configure:
		return len(a.Keys) > 0
	case script.Remove:
		return f.s.Cluster.CheckQuorum // otherwise a removed node disrupts the cluster (dissertation §4.2.3)
	case script.Join:
		return !f.forbids(subject.FaultReusedID) || f.under.RenewsIDs() || !f.mayHaveLeft(a.Nodes)
	}
	return true
}

// mayHaveLeft reports whether one of the entries kept so far may remove the selected node.
func (f *fitter) mayHaveLeft(node script.Selector) bool {
	return slices.ContainsFunc(f.s.Timeline, func(e script.Entry) bool {
		var left *script.Selector
		switch a := e.Action.(type) {
		case script.Remove:
			left = &a.Nodes
		case script.Join:
			left = a.InsteadOf
		}
		return left != nil && (left.Kind != script.SelNode || left.Node == node.Node)
	})
}

// addStorageFaults adds the selected faults from outside Raft's model. Each damages one node of a minority.
func (f *fitter) addStorageFaults() {
	f.loss = (f.s.Cluster.Nodes-1)/2 - losses(f.s)
	for _, fault := range []subject.Fault{subject.FaultRollback, subject.FaultLyingSync, subject.FaultCorruption} {
		if f.forbids(fault) || f.loss <= 0 || changesMembers(f.s) {
			continue
		}
		if d := f.roll(string(fault)); d.chance(60) {
			f.loss--
			f.damage(d, fault)
		}
	}
}

func (f *fitter) damage(d dice, fault subject.Fault) {
	end := f.s.Duration
	node := named(d.between(1, f.s.Cluster.Nodes))
	window := script.Trigger{Kind: script.During, From: d.time(end/8, end/2)}
	window.To = window.From + d.time(end/8, end/3)
	middle := (window.From + window.To) / 2
	switch fault {
	case subject.FaultRollback:
		f.add(window, script.SetDisk{Copied: true}, node)
		return // a rollback restarts the node itself
	case subject.FaultLyingSync:
		f.add(window, script.SetDisk{Lies: true}, node)
	default:
		f.add(script.Trigger{Kind: script.At, From: middle}, f.corruption(d), node)
	}
	// The damage only matters once the node reads its disk again.
	f.add(script.Trigger{Kind: script.During, From: middle, To: window.To}, script.Crash{Nodes: node})
}

// selectors returns the selectors by which a generated action can name a node that joins later.
func selectors(action script.Action) []script.Selector {
	switch a := action.(type) {
	case script.Partition:
		return slices.Clone(a.Groups)
	case script.Await: // other entries depend on it
		return nil
	}
	from, to, _ := script.EndsOf(action)
	return []script.Selector{script.TargetOf(action), from, to}
}

// highestNode returns how many nodes must exist for the selectors to be valid.
func highestNode(list []script.Selector) int {
	highest := 0
	for _, s := range list {
		highest = max(highest, int(s.Node), s.Count, highestNode(s.List))
	}
	return highest
}
