package subject

import (
	"slices"
	"time"

	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
)

// Applier is a [Core] that learns how far a slow state machine has got. While [Host.AppliesLate] reports true, it may
// put off whatever follows from applying an entry, such as a membership change, until Applied is called for that entry.
type Applier interface {
	// Applied is called in order for each entry that was applied after its Ready. It is not called for the entries that
	// a later [Output].Snapshot replaces. It returns the new configuration if the entry has changed it, or else nil.
	Applied(index raftdef.Index) (*Members, error)
}

// AppliesLate reports whether the entries that the current Ready commits will wait for a slow state machine.
func (h *Host) AppliesLate() bool { return h.node.pace.late() }

// pace queues committed entries for a slowed state machine, as an application with an apply thread does.
type pace struct {
	// cost is nil at full speed.
	cost    func() time.Duration
	backlog []raftdef.Entry
	// changes lists the membership changes that the core has made, and that the state machine has yet to reach.
	changes []queuedChange
	// busy reports whether the timer is running for the first entry of the backlog.
	busy bool
}

// queuedChange covers the entries of a Ready from its first membership change to its last. The core has not reported
// the members in between, so these entries are applied in one step, and no snapshot ends among them.
type queuedChange struct {
	first, last raftdef.Index
	before      Members
}

func (p *pace) late() bool { return p.cost != nil || len(p.backlog) > 0 }

// PaceApply implements [nodeenv.Paceable].
func (n *node) PaceApply(cost func() time.Duration) {
	n.pace.cost, n.pace.busy = cost, false
	n.env.SetTimer(nodeenv.TimerApply, n.env.Now())
}

// appliedMembers returns the members as of the applied index, which is what a snapshot must have.
func (n *node) appliedMembers() Members {
	members := n.members
	if n.style.membersOnAppend != nil {
		members = n.log.membersAt(n.now.Applied).clone()
	} else if len(n.pace.changes) > 0 {
		members = n.pace.changes[0].before
	}
	return n.orFounders(members)
}

// orFounders supplies the members of a joiner that replays the log, and has yet to reach the first change.
func (n *node) orFounders(members Members) Members {
	if len(members.Voters) == 0 {
		members.Voters = slices.Clone(n.opts.Founders) // all nodes share the options
	}
	return members
}

// applyCommitted applies the committed entries of a Ready, or queues them if the state machine is slowed.
func (n *node) applyCommitted(o *Output) error {
	p := &n.pace
	if !o.late && !p.late() {
		return n.applyAll(o.Committed)
	}
	p.backlog = append(p.backlog, o.Committed...)
	if o.Members != nil && len(p.backlog) > 0 {
		n.queueChange(o.Committed)
	}
	return n.continueApply()
}

// queueChange records that some entries at the end of the backlog change the members. If their kinds do not say which,
// it may be any of them.
func (n *node) queueChange(entries []raftdef.Entry) {
	p := &n.pace
	isCommand := func(e raftdef.Entry) bool { return e.Kind != raftdef.EntryConfiguration }
	if changes := slices.DeleteFunc(slices.Clone(entries), isCommand); len(changes) > 0 {
		entries = changes
	} else if len(entries) == 0 {
		entries = p.backlog[len(p.backlog)-1:]
	}
	p.changes = append(p.changes, queuedChange{entries[0].Index, entries[len(entries)-1].Index, n.members})
}

func (n *node) applyAll(entries []raftdef.Entry) error {
	for k := range entries {
		if err := n.apply(&entries[k]); err != nil {
			return err
		}
	}
	return nil
}

// applyNext applies the first entry of the backlog, and the rest of its [queuedChange].
func (n *node) applyNext() error {
	p := &n.pace
	for more := true; more; more = len(p.changes) > 0 && p.changes[0].first <= n.now.Applied {
		e := &p.backlog[0]
		p.backlog = p.backlog[1:]
		p.changes = slices.DeleteFunc(p.changes, func(c queuedChange) bool { return c.last <= e.Index })
		if err := n.apply(e); err != nil {
			return err
		}
		if err := n.reportApplied(e.Index); err != nil {
			return err
		}
	}
	return nil
}

func (n *node) reportApplied(index raftdef.Index) error {
	if n.can.Applier == nil {
		return nil
	}
	members, err := n.can.Applied(index)
	if err != nil || members == nil {
		return err
	}
	if err := n.names(&Output{Members: members}); err != nil {
		return err
	}
	n.configured(members, members.Since)
	return nil
}

// continueApply starts on the next entry, or applies the whole backlog at full speed.
func (n *node) continueApply() error {
	p := &n.pace
	for p.cost == nil && len(p.backlog) > 0 {
		if err := n.applyNext(); err != nil {
			return err
		}
	}
	if !p.busy && len(p.backlog) > 0 {
		p.busy = true
		n.env.SetTimer(nodeenv.TimerApply, n.env.Now()+p.cost())
	}
	return nil
}

// finishApply handles [nodeenv.TimerApply].
func (n *node) finishApply() error {
	if n.pace.busy {
		n.pace.busy = false
		if err := n.applyNext(); err != nil {
			return err
		}
	}
	return n.continueApply()
}
