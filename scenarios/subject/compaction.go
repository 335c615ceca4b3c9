package subject

import (
	"errors"

	"raftsim/raft/raftdef"
)

// compacting is what there is to know about a node's own snapshots.
type compacting struct {
	// last is the index of the latest snapshot that was begun or installed. Once that is durable, the log is compacted
	// up to base.
	last, base raftdef.Index
	// advanced is the applied index of the last completed Ready. The core may still read the entries after it.
	advanced raftdef.Index
	// received is the index of the last snapshot from a leader. The core has already dropped the entries up to it.
	received raftdef.Index
}

// snapshot returns a snapshot of the applied state.
func (n *node) snapshot() *Snapshot {
	applied := n.now.Applied
	return &Snapshot{Index: applied, Term: n.log.term(applied), Members: n.appliedMembers(), Data: n.machine.Snapshot()}
}

var (
	errNothingApplied = errors.New("nothing was applied since the last snapshot")
	errNoCompacter    = errors.New("the core does not implement Compact")
	errNotDurable     = errors.New("the log is not durable yet")
)

// Compact implements [replica.Compactable].
func (n *node) Compact() error {
	i := n.now.Applied
	switch {
	case n.can.Compacter == nil:
		return errNoCompacter
	case i <= n.compacts.last || i == 0:
		return errNothingApplied
	case n.log.term(i) > n.durable.Term || n.look.installing > 0:
		return errNotDurable
	}
	c := &n.compacts
	c.last, c.base = i, max(n.log.base, i-min(i, raftdef.Index(n.opts.SnapshotKeep)))
	if err := n.disk.Compact(n.snapshot(), c.base, n.log.term(c.base)); err != nil {
		n.halt(err)
		return err
	}
	return nil
}

// tendSnapshots drops the log that a durable snapshot stands for, and takes another one when it is due.
func (n *node) tendSnapshots() {
	c := &n.compacts
	if c.base > n.log.base && c.base <= c.advanced && !n.blocked() &&
		n.look.installing == 0 && n.disk.Latest() >= c.last {
		if c.base > c.received {
			if err := n.can.Compact(c.base); err != nil {
				n.halt(err)
				return
			}
		}
		n.log.compact(c.base)
		n.fresh(Anything)
	}
	if every := raftdef.Index(n.opts.SnapshotEvery); every > 0 && n.can.Compacter != nil && n.now.Applied >= c.last+every {
		_ = n.Compact() // if not now, then later
	}
}
