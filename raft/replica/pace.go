package replica

import (
	"time"

	"raftsim/raft"
)

// pace is the state of a slowed state machine.
type pace struct {
	// cost is nil at full speed.
	cost func() time.Duration
	// entry is the index being applied, or 0 when the state machine is idle.
	entry raft.Index
}

// PaceApply implements [Paceable].
func (r *Replica) PaceApply(cost func() time.Duration) {
	r.pace = pace{cost: cost}
	if cost == nil {
		r.core.LimitApply(raft.NoApplyLimit)
	} else {
		r.core.LimitApply(r.core.Applied())
	}
	r.env.SetTimer(TimerApply, r.env.Now())
}

// startApply starts on the next committed entry if the slowed state machine is idle.
func (r *Replica) startApply() {
	if s := r.core.Status(); r.pace.entry == 0 && s.Applied < s.Commit {
		r.pace.entry = s.Applied + 1
		r.env.SetTimer(TimerApply, r.env.Now()+r.pace.cost())
	}
}

// finishApply lets the core hand out the entry whose time has passed.
func (r *Replica) finishApply() {
	if r.pace.entry != 0 {
		r.core.LimitApply(r.pace.entry)
		r.pace.entry = 0
	}
}
