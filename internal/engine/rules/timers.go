package rules

import (
	"cmp"
	"time"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

// This file tests whether one message restarts its receiver's election timer. The timer is aged first, and the time
// from the message to the next campaign is then measured.

const (
	// timerTrials bounds the measurements. A timer counts as restarted after cleanTrials timeouts that would have been
	// too short if they had begun before the message.
	timerTrials, cleanTrials = 14, 7
)

// timerTrial ages a node's timer by at least age, and has it answer one message. It returns that reply, or nil.
type timerTrial func(d *situation.Tester) (reply *trace.Event, age time.Duration)

// shortestTimeout returns a time that no election timeout is shorter than, or 0 if no follower has timed out. The
// cluster's setting may be an estimate, so it leaves a margin below both that and all timeouts in the trace.
func shortestTimeout(d *situation.Tester) time.Duration {
	timeouts := d.Trace().Since(0, func(e *trace.Event) bool {
		// A request within a heartbeat of the leader's message was built before the node had handled that.
		waited := e.Node.Clock-e.Node.Contact > d.Cluster().Heartbeat
		return e.Campaigns(e.From) && e.Node.Contacted && !e.Node.TimedOut && !e.Node.Won && waited
	})
	if len(timeouts) == 0 {
		return 0
	}
	shortest := d.Cluster().ElectionTimeout.Min
	for _, e := range timeouts {
		shortest = min(shortest, e.Node.Clock-e.Node.Contact)
	}
	return shortest * 3 / 4
}

// timeoutFloor is like [shortestTimeout], but relies on the cluster's setting until a follower has timed out.
func timeoutFloor(d *situation.Tester) time.Duration {
	return cmp.Or(shortestTimeout(d), d.Cluster().ElectionTimeout.Min*3/4)
}

// checkTimerRestarts repeats a trial until the timer has outlived the longest timeout, or has repeatedly fired too
// soon. It returns the number of measurements.
func checkTimerRestarts(d *situation.Tester, row timerRow, shortest time.Duration) (measured int) {
	what, early, clean := row.situation, 0, 0
	for i := 0; i < timerTrials && d.Wanted(what) && i < measured+driver.Attempts; i++ {
		reply, age := row.aged(d)
		if reply == nil {
			continue
		}
		id := reply.From
		d.IsolateAll()
		d.Crawl(nodeset.Without(d.Voters(), id)...)
		d.Pace(driver.EvenClock, id)
		request := d.Await(reply.Place, d.Timeouts(3), func(e *trace.Event) bool { return e.Campaigns(id) })
		if request == nil {
			continue
		}
		silence := request.Node.Clock - reply.Node.Clock
		measured++
		if silence >= shortest {
			if silence-age < shortest {
				clean++
			}
			if early == 0 && (clean == cleanTrials || age+silence > d.Timeouts(1)+timerTolerance(d)) {
				// The wrong answer is the shortest timeout, counted from before the message.
				d.SawTested(what, min(silence, d.Cluster().ElectionTimeout.Min)-age < shortest)
			}
			continue
		}
		early++
		if early == trace.Repetitions {
			d.Fail(row.broken, failure.Fields{
				Node: id, Peer: reply.To, Term: raftdef.Term(trace.RequestTerm(reply.Message)), Count: trace.Repetitions,
				Duration: silence.Round(time.Millisecond),
			})
			return measured
		}
	}
	if d.Wanted(what) {
		d.Evidence.Require(what).Reason = "the node's timeout could not be measured"
	}
	return measured
}
