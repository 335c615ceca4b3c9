package driver

import (
	"cmp"
	"slices"
	"time"

	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/trace"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// This file decides who leads. [Driver.steer] is the only routine that makes a node win an election.

// Lead makes a voter the leader of a healed cluster, and reports whether it succeeded.
func (d *Driver) Lead(id raftdef.NodeID) bool {
	d.Wait(0) // for the boots of nodes that have just been restarted
	return d.LeadWith(id, func() raftdef.NodeID {
		d.EndFaults()
		return d.Commit(d.Running(), 1)
	})
}

// LeadWith is like [Driver.Lead]. converge ends all faults, and returns the node that has then served a write.
func (d *Driver) LeadWith(id raftdef.NodeID, converge func() raftdef.NodeID) bool {
	leader := d.Leader()
	if leader == id || leader == raftdef.None || len(d.holds) > 0 || !d.trace.Node(leader).Leading() {
		leader = converge()
	}
	for try := 0; try < 2*Attempts && leader != id && leader != raftdef.None; try++ {
		d.Until(d.Timeouts(1), func() bool { return d.trace.Acknowledged(id, d.trace.Node(leader).Led) })
		group := nodeset.Without(d.Running(), leader)
		switch {
		case len(group) >= d.Majority():
			d.Split(group)
			d.Crawl(leader)
		case d.Allows(subject.FaultCrash): // the old leader's vote is needed
			d.Crash(leader)
			d.Restart(leader)
			group = d.Voters()
		default:
			return false
		}
		// Some voters refuse a candidate until their own timers have fired, so their requests must be held. On a single
		// stream, that also holds their replies, so every other attempt relies on the clocks alone.
		d.elect(id, group, try%2 == 1)
		leader = converge()
	}
	return leader == id
}

// Elect makes a node the leader of a connected majority in a new term, and reports whether it succeeded.
func (d *Driver) Elect(id raftdef.NodeID, group []raftdef.NodeID) bool {
	return d.elect(id, group, false)
}

func (d *Driver) elect(id raftdef.NodeID, group []raftdef.NodeID, mutesRivals bool) bool {
	if !d.ReadsMessages() {
		d.steer(id, group, false, func(limit time.Duration) bool { return d.LeaderAmong(group, limit) != raftdef.None })
		return d.Leader() == id
	}
	term := d.trace.Node(id).Term
	led := d.campaignUntil(id, group, mutesRivals, func(e *trace.Event) bool {
		return e.Leads(e.From) && e.Term > term && slices.Contains(group, e.From)
	})
	return led != nil && led.From == id
}

// CampaignUntil is like [Driver.Elect], but stops at an event. It returns that event or nil.
func (d *Driver) CampaignUntil(id raftdef.NodeID, group []raftdef.NodeID, ends func(*trace.Event) bool) *trace.Event {
	return d.campaignUntil(id, group, false, ends)
}

func (d *Driver) campaignUntil(
	id raftdef.NodeID, group []raftdef.NodeID, mutesRivals bool, ends func(*trace.Event) bool,
) (end *trace.Event) {
	from := d.trace.Mark()
	d.steer(id, group, mutesRivals, func(limit time.Duration) bool {
		end = d.Await(from, limit, ends)
		return end != nil
	})
	return end
}

// steer gives one candidate in a connected majority the first election, by the clocks and by holding the requests of
// its rivals. await runs the simulation until the election has ended or for a time, and reports the former.
func (d *Driver) steer(id raftdef.NodeID, group []raftdef.NodeID, mutesRivals bool, await func(time.Duration) bool) {
	rivals := nodeset.Without(group, id)
	defer d.Favor(raftdef.None)
	if d.ReadsMessages() && (mutesRivals || !d.Paces()) {
		defer d.Release(d.Hold("vote requests", rivals, group, trace.Kinds(wire.Vote)))
	}
	// A follower may refuse pre-votes until its own timer fires, and would win then.
	silenced := d.PreVotes() && (mutesRivals || d.trace.Paired)
	if silenced {
		defer d.Release(d.Hold("pre-votes", rivals, group, trace.Kinds(wire.PreVote)))
	}
	if d.ReadsMessages() && d.Paces() && !mutesRivals {
		d.Note("the clock of %v runs fast, so that it campaigns first", id)
		d.Pace(EvenClock, rivals...)
		d.Pace(FastClock, id)
		if !silenced && d.stopTimers(rivals, await) || await(d.Timeouts(1)+d.BootTime()) {
			return
		}
	}
	d.Favor(id) // the shortest timeout may be an underestimate
	await(d.Timeouts(Patience))
}

// stopTimers all but stops the clock of each voter at its shortest election timeout. A voter may ignore candidates
// until then, and campaigns soon after. It reports whether the election has ended meanwhile.
func (d *Driver) stopTimers(voters []raftdef.NodeID, await func(time.Duration) bool) bool {
	longestSilent := func(a, b raftdef.NodeID) int { return cmp.Compare(d.trace.Silence(b), d.trace.Silence(a)) }
	for _, id := range slices.SortedStableFunc(slices.Values(voters), longestSilent) {
		if await(max(d.cluster.ElectionTimeout.Min+time.Millisecond-d.trace.Silence(id), 0)) {
			return true
		}
		d.Pace(CrawlingClock, id)
	}
	return false
}
