package provoke

import (
	"time"

	"raftsim/internal/failure"
	"raftsim/raft"
)

// This file tests whether one message restarts its receiver's election timer. The timer is aged first, and the time
// from the message to the next campaign is then measured.

const (
	// timerTrials bounds the measurements. A timer counts as restarted after cleanTrials timeouts that would have been
	// too short if they had begun before the message.
	timerTrials, cleanTrials = 14, 7
)

// timerTrial ages a node's timer by at least age, and has it answer one message. It returns that reply, or nil.
type timerTrial func(d *tester) (reply *event, age time.Duration)

// shortestTimeout returns a time that no election timeout is shorter than, or 0 if no follower has timed out. The
// cluster's setting may be an estimate, so it leaves a margin below both that and all timeouts in the trace.
func shortestTimeout(d *tester) time.Duration {
	timeouts := d.Trace().since(0, func(e *event) bool {
		return e.campaigns(e.From) && e.node.contacted && !e.node.timedOut && !e.node.won
	})
	if len(timeouts) == 0 {
		return 0
	}
	shortest := d.Cluster().ElectionTimeout.Min
	for _, e := range timeouts {
		shortest = min(shortest, e.node.clock-e.node.contact)
	}
	return shortest * 3 / 4
}

// checkTimerRestarts repeats a trial until the timer has outlived the longest timeout, or has repeatedly fired too
// soon.
func checkTimerRestarts(d *tester, what string, kind *failure.Kind, shortest time.Duration, trial timerTrial) {
	early, clean, measured := 0, 0, 0
	for i := 0; i < timerTrials && d.wanted(what) && i < measured+attempts; i++ {
		reply, age := trial(d)
		if reply == nil {
			continue
		}
		id := reply.From
		d.isolateAll()
		d.crawl(without(d.voters(), id)...)
		d.pace(evenClock, id)
		request := d.await(reply.place, d.timeouts(3), func(e *event) bool { return e.campaigns(id) })
		if request == nil {
			continue
		}
		silence := request.node.clock - reply.node.clock
		measured++
		if silence >= shortest {
			if silence-age < shortest {
				clean++
			}
			if early == 0 && (clean == cleanTrials || age+silence > d.timeouts(1)+timerTolerance(d)) {
				// The wrong answer is the shortest timeout, counted from before the message.
				d.sawTested(what, min(silence, d.Cluster().ElectionTimeout.Min)-age < shortest)
			}
			continue
		}
		early++
		if early == repetitions {
			d.fail(kind, failure.Fields{
				Node: id, Peer: reply.To, Term: raft.Term(requestTerm(reply.Message)), Count: repetitions,
				Duration: silence.Round(time.Millisecond),
			})
			return
		}
	}
	if d.wanted(what) {
		d.evidence.Require(what).Reason = "the node's timeout could not be measured"
	}
}
