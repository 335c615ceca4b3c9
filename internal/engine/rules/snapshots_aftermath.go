package rules

import (
	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// This file uses the state that a snapshot leaves behind, before the next entry repairs it. Many designs cannot be
// stopped at that point, so the situations are counted, but not required.

const (
	restartWithEmptyLog = "restart(s) directly after a compaction"
	voteAfterInstall    = "rival(s) asked a voter directly after the winner's snapshot"
)

// restartAtSnapshot cuts the power of all nodes while some have no entry behind their snapshots. The one that is then
// to lead has to derive the end of its log from the snapshot.
func (t *snapshotTest) restartAtSnapshot() {
	d := t.d
	if d.Evidence.Count(rule.RestartFromSnapshot) == 0 || d.SnapshotWrites() > driver.MaxWaitingWrites {
		return
	}
	leader := t.Converge()
	if leader == raftdef.None {
		return
	}
	defer d.EndFaults()
	compacted, _ := writeUntilCompacted(d, leader, d.Running())
	if len(compacted) == 0 {
		return
	}
	nodes := d.Running()
	if len(compacted) < len(nodes) && d.Subject.Has(subject.Snapshots) && d.Allows(subject.FaultSnapshot) {
		ended := d.RequestSnapshots(nodeset.Without(nodes, compacted...)...) // or else those would rescue the cluster
		d.Until(d.Timeouts(2), ended)
		d.Wait(d.Heartbeats(1))
	}
	d.Note("the nodes crash directly after a compaction")
	d.Crash(nodes...)
	d.EndFaults()
	d.Restart(nodes...)
	d.Wait(d.Moment())
	if !d.Watch().Hidden() {
		d.Elect(compacted[0], d.Voters())
	}
	t.CheckProgress()
	if len(t.Compare(raftdef.None)) > 0 {
		d.Saw(restartWithEmptyLog, len(compacted))
	}
}

// askAfterInstall has a lagging node vote, install the winner's snapshot, and then get the request of a rival in the
// same term. The winner's first entry would make it refuse the rival for its log.
func askAfterInstall(d *situation.Tester) {
	old := restartAndSettle(d)
	if old == raftdef.None || len(d.Voters()) != 3 {
		return
	}
	voter := d.Others(old)[0]
	d.Crash(voter)
	d.AwaitAbsence()
	d.Fill(old, d.SnapshotWrites())
	d.Wait(d.Heartbeats(2))
	d.AwaitSnapshotTimer()

	// The restart turns the leader into a follower, and discards its messages for the voter.
	candidates := d.Running()
	d.Crash(candidates...)
	d.Wait(d.Moment())
	d.IsolateAll()
	d.Pace(driver.SlowClock, voter)
	d.Restart(voter)
	awaitProgram(d, voter) // or else it would refuse the connections of the candidates
	d.Wait(d.BootTime() + d.Moment())
	d.Restart(candidates...)
	v := situation.OpenElection(d, raftdef.None, candidates, 2)
	if v == nil {
		return
	}
	winner, rival := v.Candidates[0], v.Candidates[1]
	if d.Sticky() {
		d.RunFor(situation.LapseTime(d), voter)
	}
	led := v.Win(d, winner, nodeset.Just(voter))
	if led == nil || !installOnly(d, v, led, voter) {
		return
	}
	if d.Sticky() {
		d.RunFor(situation.LapseTime(d), voter)
	}
	asked := d.Trace().Mark()
	v.Deliver(d, situation.RequestsOf(rival, voter), voter)
	d.Tally(asked, func(t *trace.Trace, e *trace.Event) string {
		if e.To == voter && secondRequest(t, e) != "" {
			return voteAfterInstall
		}
		return ""
	})
}

// installOnly lets a new leader back up until a follower has its snapshot, and reports whether it got that far. Any
// later messages of the leader stay held.
func installOnly(d *situation.Tester, v *situation.Election, led *trace.Event, follower raftdef.NodeID) bool {
	leader := led.From
	d.Only(v.Background, func(m *wire.Message) bool { return m.Kind.FromLeader() && m.From == leader && m.To == follower })
	d.Pace(driver.EvenClock, leader, follower)
	snapshot := d.Await(led.Place, d.Timeouts(driver.Patience/2), func(e *trace.Event) bool {
		return e.DeliveredTo(follower, wire.Snapshot) && !e.Partial
	})
	d.Only(v.Background)
	d.Crawl(leader)
	d.RunFor(d.Heartbeats(1), follower)
	return snapshot != nil
}
