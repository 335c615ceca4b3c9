package rules

import (
	"time"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// This file tests that a follower does not time out between the chunks of a snapshot (Raft paper §7). Otherwise it
// deposes each leader that sends it a large one. Heartbeats pass freely, because a design may rely on those instead.

const slowChunks = "timeout(s) elapsed while a follower received chunks"

var chunkKeepsTimer = failure.Define(failure.Kind{
	Check: script.Progress, Code: "campaigns-during-snapshot", About: failure.Votes, Rule: failure.RuleResetTimer,
	Detail: "{node} started an election {duration} after it received a chunk of a snapshot from {peer}, leader of " +
		"term {term}; followers waited less than an election timeout {count} times",
})

// outlastTimeout repeats a slow transfer for as long as its receiver campaigns too soon.
func (t *snapshotTest) outlastTimeout(d *situation.Tester) {
	row := timerRowFor(mustPostpone, wire.Snapshot)
	var early failure.Fields
	for range trace.Repetitions {
		chunk, campaign := t.transferSlowly(row)
		if campaign == nil {
			return
		}
		early = failure.Fields{
			Node: chunk.To, Peer: chunk.From, Term: raftdef.Term(chunk.Term), Count: trace.Repetitions,
			Duration: (campaign.Node.Clock - chunk.Node.Clock).Round(time.Millisecond),
		}
	}
	d.Fail(row.broken, early)
}

// transferSlowly delays each chunk by less than the shortest timeout. If the follower campaigns within that time after
// a chunk, it returns both events.
func (t *snapshotTest) transferSlowly(row timerRow) (chunk, campaign *trace.Event) {
	d := t.d
	leader, follower, bringBack := t.outrunFollower()
	if leader == raftdef.None {
		return nil, nil
	}
	from, shortest, passed := d.Trace().Mark(), timeoutFloor(d), map[*wire.Message]bool{}
	hold := func() *driver.Hold {
		return d.Hold("chunks", nodeset.Just(leader), nodeset.Just(follower), func(m *wire.Message) bool {
			return m.Kind == wire.Snapshot && !passed[m]
		})
	}
	waiting := func(e *trace.Event) bool {
		return e.SentBy(leader, wire.Snapshot) && e.To == follower && !passed[e.Message]
	}
	campaigns := func(e *trace.Event) bool { return e.SentBy(follower, wire.Vote) }
	held := hold()
	bringBack()
	next := d.Await(from, d.Timeouts(driver.Patience/2)+d.BootTime(), waiting)
	for end := d.World().Now() + d.Timeouts(1) + timerTolerance(d); next != nil; {
		campaign = d.Await(from, shortest*3/4, campaigns)
		if campaign != nil {
			chunk = d.Trace().Last(campaign.Place, func(e *trace.Event) bool {
				return passed[e.Message] && e.Term == campaign.Term-1 && d.Trace().Handled(e)
			})
			if chunk == nil || campaign.Node.Clock-chunk.Node.Clock >= shortest {
				return nil, nil
			}
			return chunk, campaign
		}
		if d.World().Now() > end {
			d.Saw(row.situation, 1)
			break
		}
		if !next.Partial {
			d.Cannot("the snapshot has too few chunks to outlast an election timeout", row.situation)
			break
		}
		passed[next.Message] = true
		previous := held
		held = hold()
		d.Release(previous)
		next = d.Await(from, d.Heartbeats(1), waiting)
	}
	return nil, nil
}
