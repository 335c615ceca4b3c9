package recording

import (
	"time"

	"raftsim/internal/engine/verdict"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// ListenUntil is like [Recorder.Listen], but stops the run at a time. A gap stands for the rest of its events, up to
// the ID last. The clean-up after the stop is no part of the original run, and is not recorded.
func ListenUntil(r *Recorder, o verdict.Options, at time.Duration, last uint64) verdict.Options {
	o = r.Listen(o)
	each, finish, stopped := o.Each, o.AtEnd, false
	o.Each = func(run *verdict.Run, e *sim.Event) {
		if !stopped {
			each(run, e)
		}
	}
	o.Log = func(at time.Duration, id raftdef.NodeID, line string) {
		if !stopped {
			r.log(at, id, line)
		}
	}
	o.AtEnd = func(run *verdict.Run) {
		if !stopped {
			finish(run)
		}
	}
	verdict.StopAndCall(&o, at, func(run *verdict.Run) {
		finish(run)
		r.gap(r.now)
		if last > r.current {
			r.skipped, r.current, r.Last, r.stoppedAt = last-r.current, last, last, at
			r.gap(at)
		}
		stopped, r.open = true, false
	})
	return o
}

// StoppedAt returns the time at which [ListenUntil] has ended a recording, or 0.
func StoppedAt(r *Run) time.Duration { return r.stoppedAt }
