package generate

import (
	"cmp"
	"slices"
	"time"

	"raftsim/internal/generate/knobs"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

const (
	// minServers is the smallest cluster that every server supports.
	minServers = 3
	// maxReplicas bounds a cluster whose members raftsim does not manage. In a larger one, a server such as NATS places
	// its data on some nodes only, and a majority of the nodes is no quorum.
	maxReplicas = 5
	// outagePhase is long enough for an election and a few requests.
	outagePhase  = 500 * time.Millisecond
	outageLength = 50 * time.Millisecond
	// maxCrashLoop allows a few dozen boots of a server that crashes during its recovery.
	maxCrashLoop = 3 * time.Second
)

// MaxSnapshotWrites is the most writes with which a generated scenario tries to reach a snapshot.
const MaxSnapshotWrites = 1550

// fitTraits adapts a scenario to the way in which the subject's nodes run.
func (f *fitter) fitTraits() {
	caps := f.under.Capabilities()
	if caps.Has(capability.Founders) {
		f.s.Cluster.Nodes = cmp.Or(caps.Cluster.Size, max(f.s.Cluster.Nodes, minServers))
	}
	if caps.Has(capability.RestartsToRetime) { // the restarts would add crashes that were not selected
		f.s.Timeline = slices.DeleteFunc(f.s.Timeline, func(e script.Entry) bool {
			_, retimes := e.Action.(script.SetTimeouts)
			return retimes
		})
	}
	if caps.Has(capability.OpaqueEvents) {
		f.guessHiddenEvents()
	}
	f.addOperations()
	f.chooseActivities()
	// The odd node is one of those that every seed has, because a retest keeps the knobs.
	f.s.Knobs = knobs.ForFuzz(caps.Knobs(), min(f.s.Cluster.Nodes, minServers), f.seed)
	if caps.Has(capability.Founders) { // faults wait until the cluster has formed
		f.delayTimeline(outagePhase + f.s.Cluster.ElectionTimeout.Max)
	}
	if !caps.Has(capability.OpaqueDisk) {
		return
	}
	d := f.roll("outage")
	outage := d.chance(35) && !f.forbids(subject.FaultCrash) && !slices.ContainsFunc(f.s.Timeline, freezes)
	if outage {
		f.appendOutage(one(d, script.FateLost, script.FateLost, script.FateDrawn, script.FateKept))
	}
	f.addAudit(outage, f.snapshotWrites())
}

// snapshotWrites returns the writes with which the audit tries to reach a snapshot, or 0. The subject's survey
// replaces the number, unless its snapshots wait for a timer.
func (f *fitter) snapshotWrites() int {
	caps, d := f.under.Capabilities(), f.roll("snapshot transfer")
	ownBacklog := slices.ContainsFunc(caps.Activities, func(a capability.Activity) bool { return a.NeedsLag })
	skipped := slices.Contains(f.faults.Skip, subject.FaultSnapshot)
	if !caps.Has(capability.WireLogs|capability.Writes) || ownBacklog || skipped || !d.chance(20) {
		return 0
	}
	return one(d, 310, 310, 310, MaxSnapshotWrites)
}

// addAudit ends the run with an audit. After an outage under load, another one would only cost more boots.
func (f *fitter) addAudit(afterOutage bool, snapshotWrites int) {
	audit := script.Audit{SnapshotWrites: snapshotWrites}
	for _, name := range script.ProvokingFaults() {
		fault := subject.Fault(name)
		if f.under.Survives(fault) && f.forbids(fault) || afterOutage && fault == subject.FaultCrash {
			audit.Without = append(audit.Without, name)
		}
	}
	isAudit := func(e script.Expectation) bool { return e.Want.Key() == audit.Key() }
	f.s.Expect = append(slices.DeleteFunc(f.s.Expect, isAudit), script.Expectation{Want: audit})
}

// guessHiddenEvents shortens the awaits for events that the subject does not expose. After the full time limit, the
// operation that the next fault should interrupt would long be over.
func (f *fitter) guessHiddenEvents() {
	d, capabilities := f.roll("hidden events"), f.under.Capabilities()
	for i := range f.s.Timeline {
		await, ok := f.s.Timeline[i].Action.(script.Await)
		if !ok || await.Within == 0 || !capabilities.Event(await.Event).Open() {
			continue
		}
		soon := min(await.Within, 4*f.s.Network.Latency.Max+10*time.Millisecond)
		await.Within = d.within(time.Microsecond, one(d, soon, soon, await.Within))
		f.s.Timeline[i].Action = await
	}
}

func (f *fitter) delayTimeline(delay time.Duration) {
	f.s.Duration += delay
	for i := range f.s.Timeline {
		if f.s.Timeline[i].ConfiguresFirstBoot() {
			continue
		}
		switch t := &f.s.Timeline[i].Trigger; t.Kind {
		case script.At:
			t.From += delay
		case script.During:
			t.From += delay
			t.To += delay
		}
	}
}

// appendOutage ends the scenario with a crash of all nodes. A server's disk is opaque, so a missing sync shows only
// when a whole quorum loses a write, which ordinary crashes cause too rarely for runs this expensive.
func (f *fitter) appendOutage(fate script.Fate) {
	all := script.Selector{Kind: script.SelAll}
	// Older data is written back first. A cluster that loses everything would only fail to start.
	writeback := script.Trigger{Kind: script.During, From: f.s.Duration, To: f.s.Duration + outagePhase/2}
	f.add(writeback, script.SetDisk{Unsynced: script.FateKept}, all)

	start := writeback.To + outagePhase
	outage := script.Trigger{Kind: script.During, From: start, To: start + outageLength}
	if fate != script.FateDrawn {
		f.add(outage, script.SetDisk{Unsynced: fate}, all)
	}
	f.add(outage, script.Crash{Nodes: all})
	f.s.Duration = outage.To + 2*outagePhase
}

// limitCrashLoops shortens the windows in which nodes crash after every boot. Stretching a scenario does not slow the
// restarts down, and thousands of boots would take minutes of CPU time.
func limitCrashLoops(s *script.Scenario) *script.Scenario {
	for i := range s.Timeline {
		e := &s.Timeline[i]
		if disk, ok := e.Action.(script.SetDisk); ok && disk.Crashes > 0 {
			e.Trigger.To = min(e.Trigger.To, e.Trigger.From+maxCrashLoop)
			e.Trigger.For = min(e.Trigger.For, maxCrashLoop)
		}
	}
	return s
}
