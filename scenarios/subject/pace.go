package subject

import (
	"time"

	"raftsim/raft"
	"raftsim/raft/replica"
)

// pace queues committed entries for a slowed state machine, as an application with an apply thread does.
type pace struct {
	// cost is nil at full speed.
	cost    func() time.Duration
	backlog []raft.Entry
	// busy reports whether the timer is running for the first entry of the backlog.
	busy bool
}

// PaceApply implements [replica.Paceable].
func (n *node) PaceApply(cost func() time.Duration) {
	n.pace.cost, n.pace.busy = cost, false
	n.env.SetTimer(replica.TimerApply, n.env.Now())
}

// applyCommitted applies the committed entries of a Ready, or queues them if the state machine is slowed.
func (n *node) applyCommitted(o *Output) error {
	// The core has already switched to the new members, and a snapshot must not pair them with older state.
	if n.pace.cost != nil && o.Members == nil {
		n.pace.backlog = append(n.pace.backlog, o.Committed...)
		n.startApply()
		return nil
	}
	if err := n.drainBacklog(); err != nil {
		return err
	}
	return n.applyAll(o.Committed)
}

func (n *node) applyAll(entries []raft.Entry) error {
	for k := range entries {
		if err := n.apply(&entries[k]); err != nil {
			return err
		}
	}
	return nil
}

// drainBacklog applies all queued entries at once.
func (n *node) drainBacklog() error {
	backlog := n.pace.backlog
	n.pace.backlog, n.pace.busy = nil, false
	return n.applyAll(backlog)
}

func (n *node) startApply() {
	if p := &n.pace; !p.busy && len(p.backlog) > 0 {
		p.busy = true
		n.env.SetTimer(replica.TimerApply, n.env.Now()+p.cost())
	}
}

// finishApply handles [replica.TimerApply].
func (n *node) finishApply() {
	var err error
	switch p := &n.pace; {
	case p.cost == nil:
		err = n.drainBacklog()
	case p.busy:
		err = n.apply(&p.backlog[0])
		p.backlog, p.busy = p.backlog[1:], false
	}
	if err != nil {
		n.halt(err)
		return
	}
	n.startApply()
}
