package verdict

import (
	"time"

	"raftsim/internal/engine/observe"
	"raftsim/raft/raftdef"
)

// phase is how far a run has got. Only this file changes the phase and the [stop], and both only move forward.
//
//	starting ──► playing ──► settling ──► checking ──► reading ──► complete
//	    │           │           │            │            │
//	    └───────────┴───────────┴────────────┴────────────┴──► cut short by a failure or a stop
//
// A run that is cut short stays in its phase. It passes only if a violation that its scenario expects has ended it. The
// invariants are checked after every event of every phase. Package ledger decides whether a finding cuts the run short,
// and which failure the result describes.
type phase uint8

const (
	// starting is time 0, when [Options].Start and Script run.
	starting phase = iota
	// playing runs the timeline and the clients for the scenario's duration, and follows an outage at its end.
	playing
	// settling runs the cluster without the clients until it is quiet. The subject's own workload then makes its final
	// requests, and is checked.
	settling
	// checking has, in order, the expectations of the end, the check of progress, any audit, rule or interruption, and
	// the last workload command. A failure of these checks skips the remaining ones.
	checking
	// reading calls the functions of [Run.OnEnd], makes the final reads, and checks the whole history.
	reading
	// complete is the end of a run that was not cut short. One of its last checks may still have failed.
	complete
)

// stop says why a run was cut short without a failure that the watch has recorded.
type stop uint8

const (
	notStopped stop = iota
	// stopped is the caller's request: [Options].StopAt, StopAtEvent, Advance, or a hook that stops the simulation. The
	// verdict is [Stopped], unless the run has continued after a failure. A callback that panics also stops the run,
	// with the verdict [Error].
	stopped
	// aborted is a panic or a retry loop that is not reported, because an earlier failure hides it or its check is
	// disabled. The simulation cannot continue after it all the same.
	aborted
	// canceled is an error from [Options].Canceled. The verdict is [Stopped], whatever the run has continued after.
	canceled
)

// toEnd takes the run through its phases. Each of their functions returns false if the run was cut short.
func (r *Run) toEnd() {
	if r.untestable() {
		r.phase = complete
		r.endScript()
		return
	}
	r.beginSoleTest()
	settled := r.runTimeline() && r.settle()
	if r.Event() > 0 { // [Run.trace] reports an event only when the next one starts
		r.afterEvent()
	}
	if settled && r.finishSettling() && r.checkEnd() && r.readBack() && !r.endedByStop() {
		r.phase = complete
	}
	// A failure that has cut the run short must not hide the wrong answers before it.
	r.checkAPISoFar()
	r.checkHistorySoFar()
	r.endSoleTest()
}

func (r *Run) runTimeline() bool {
	r.phase = playing
	r.interruptFormation()
	finished := r.playScenario() && r.finishDuration()
	r.endAvailability(!finished && r.now() < r.scenario.Duration)
	return finished
}

// settle ends the timeline and the clients, and waits for a quiet cluster. With `liveness`, it heals a quorum first.
func (r *Run) settle() bool {
	r.phase = settling
	r.play.Close()
	r.expect.noteEnding()
	r.unformedAtEnd = !r.play.Ready()
	if r.over() || !r.finishStops() || !r.awaitFormation() {
		return false
	}
	if r.expect.liveness == nil {
		return r.expect.endsWithDuration() || r.progress.Settle()
	}
	r.expect.checksLiveness = true
	defer func() { r.expect.checksLiveness = false }()
	return r.progress.CheckLiveness(r.expect.replicas)
}

// finishSettling ends the subject's own workloads, and gives a cluster without a leader the rest of its time.
func (r *Run) finishSettling() bool {
	if r.expect.endsWithDuration() {
		r.checkAPI()
		return true
	}
	if !r.finishAPI() || !r.quiesce() {
		return false
	}
	r.watch.Ended()
	r.progress.CheckLeader()
	return !r.endedByStop()
}

// checkEnd counts as finished even if a check fails, because the later checks then return at once.
func (r *Run) checkEnd() bool {
	r.phase = checking
	if r.expect.endsWithDuration() {
		return true
	}
	r.judgeEnd()
	if r.expect.liveness == nil {
		r.uptime.quorumReturned = r.play.QuorumConnected()
		r.uptime.leaderReturned = r.play.ReachableLeader() != raftdef.None
		r.progress.CheckRunning(len(r.provocation.wants) > 0 || r.play.Commands() != nil)
	} else if !r.over() {
		r.progress.CheckOpenJoins() // after the expectations, which are about the state that the scenario leaves
	}
	if r.onlyTestsRule() { // the replicas have no data yet
		r.provoke()
		r.compareDigests()
	} else {
		r.compareDigests()
		r.provoke()
	}
	return r.finishCommands() && !r.endedByStop()
}

// readBack is the reading phase. Its events count in the totals only if it fails, because a replay then needs them.
func (r *Run) readBack() bool {
	r.phase = reading
	r.endScript()
	earlier := r.ledger.Continued()
	finished := r.finishHistory() && r.finishProgress()
	if t := r.totals; t != nil && (r.over() || r.ledger.Continued() > earlier) {
		t.Virtual, t.Events, t.Fingerprint = r.now(), uint64(r.Event()), r.play.World.Fingerprint()
		t.Assertions = r.play.AssertionSummary()
	}
	return finished
}

// scriptEnded reports whether the steps of [Run.At] no longer run. The final reads are no part of the scenario.
func (r *Run) scriptEnded() bool { return r.phase >= reading || r.stop != notStopped }

// over reports whether the run has ended. That has two causes: the watch has a final finding, or the run has a [stop].
func (r *Run) over() bool {
	r.recordHalt()
	return r.watch.Finding() != nil || r.stop != notStopped
}

// endedByStop reports whether the run has ended without a final finding, for any of the reasons of a [stop].
func (r *Run) endedByStop() bool { return r.over() && r.watch.Finding() == nil }

// recordHalt turns a halt of the simulator into one of those two causes. Nodes, hooks and checks can all halt it, and
// none of them can reach the run.
func (r *Run) recordHalt() {
	w := r.play.World
	if !w.Stopped() {
		return
	}
	if f := w.Failure(); f != nil && r.watch.Finding() == nil && r.stop != aborted {
		r.reportHalt(f)
	}
	switch {
	case r.watch.Finding() != nil:
	case observe.Aborted(r.watch):
		r.stopFor(aborted)
	default:
		r.stopFor(stopped)
	}
}

// stopFor cuts the run short. Of several reasons, the later constant wins.
func (r *Run) stopFor(reason stop) { r.stop = max(r.stop, reason) }

// pollCanceled stops a run that has been canceled, and reports whether it has.
func (r *Run) pollCanceled() bool {
	if r.opts.Canceled != nil && r.play != nil && r.opts.Canceled() != nil {
		r.stopFor(canceled)
		r.play.World.Stop()
	}
	return r.stop == canceled
}

// finishStops runs until no server is shutting down. It returns false if the run is over.
func (r *Run) finishStops() bool {
	for r.play.Stopping() {
		if !r.playUntil(r.now() + r.progress.Interval()) {
			return false
		}
	}
	return true
}

// playUntil runs up to a time, and checks the expectations that are due until then. It returns false if the run is
// over. Every phase and test advances the simulation through it.
func (r *Run) playUntil(t time.Duration) bool {
	for {
		at := t
		if len(r.expect.awaiting) > 0 {
			at = min(t, r.expect.nextInstant())
		}
		next, due := r.expect.next(at)
		if due {
			at = next.at
		}
		if stop := r.opts.StopAt; stop != 0 && stop < at {
			r.advance(stop)
			if !r.over() && r.opts.atStop != nil {
				r.opts.atStop(r)
			}
			r.stopFor(stopped) // a test that follows the timeline has no other way to end without a verdict
			return false
		}
		r.advance(at)
		if r.over() {
			return false
		}
		r.expect.startRelative()
		next, due = r.expect.next(at)
		if !due && at == t {
			return true
		}
		if !due {
			continue
		}
		r.expect.take()
		next.judge()
		if r.over() {
			return false
		}
	}
}
