package etcd

import (
	"fmt"

	etcd "go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"raftsim/raft"
	"raftsim/scenarios/subject"
)

// unapplied holds the work that waits for a slow state machine, oldest first.
//
// The library allows Advance before a Ready's entries are applied. It then takes them for applied, and may campaign
// with outdated members, so Advance waits for membership changes. With AsyncStorageWrites, the responses of the apply
// thread wait for all entries.
type unapplied struct {
	changes   []entry
	responses []message
}

// apply hands committed entries and confirmed reads to the host. Membership changes reach the core with the state
// machine.
func (c *core) apply(rd *etcd.Ready, out *subject.Ready[message]) (err error) {
	if out.Snapshot != nil { // it replaces the entries for which the responses wait
		for _, response := range c.unapplied.responses {
			out.Send(c.host.ID, response)
		}
		c.unapplied.responses = nil
	}
	for _, e := range rd.CommittedEntries {
		out.Committed = append(out.Committed, fromEntry(e))
		switch {
		case get(e.Type) != pb.EntryConfChangeV2:
		case c.host.AppliesLate() && c.mode != modeBlocking: // a single loop makes the change itself
			c.unapplied.changes = append(c.unapplied.changes, e)
		default:
			out.Members, err = c.applyChange(e)
			if err != nil {
				return err
			}
		}
	}
	for _, read := range rd.ReadStates {
		out.Reads = append(out.Reads, subject.Read{Index: fromIndex(read.Index), Context: read.RequestCtx})
	}
	return nil
}

func (c *core) applyChange(e entry) (*subject.Members, error) {
	change, err := decodeConfChange(e.Data)
	if err != nil {
		return nil, fmt.Errorf("decoding the membership change at index %d: %w", get(e.Index), err)
	}
	defer c.random.leave(c.random.enter())
	return fromConfState(c.ApplyConfChange(change), get(e.Index)), nil
}

// Applied implements [subject.Applier].
func (c *core) Applied(index raft.Index) (members *subject.Members, err error) {
	u := &c.unapplied
	if len(u.changes) > 0 && get(u.changes[0].Index) == toIndex(index) {
		members, err = c.applyChange(u.changes[0])
		if err != nil {
			return nil, err
		}
		u.changes = u.changes[1:]
		c.advance()
	}
	if len(u.responses) == 0 {
		return members, nil
	}
	if next := u.responses[0]; get(next.Entries[len(next.Entries)-1].Index) == toIndex(index) {
		u.responses = u.responses[1:]
		err = c.RawNode.Step(next)
	}
	return members, err
}

// Step implements [subject.Core]. A snapshot sets the members at once, and an older change must not follow it. It is
// dropped while such a change waits, and the leader sends it again.
func (c *core) Step(m message) error {
	if len(c.unapplied.changes) > 0 && get(m.Type) == pb.MsgSnap {
		return nil
	}
	defer c.random.leave(c.random.enter())
	return c.RawNode.Step(m)
}

// Persisted implements [subject.Persister].
func (c *core) Persisted(raft.Index) {
	c.durable = true
	c.advance()
}

// advance completes the pending Ready once it is durable and its membership changes are applied.
func (c *core) advance() {
	if c.writing && c.durable && len(c.unapplied.changes) == 0 {
		c.writing = false
		defer c.random.leave(c.random.enter())
		c.Advance(c.pending)
	}
}

// Compact implements [subject.Compacter]. The library may still read the entries that it does not know to be applied.
func (c *core) Compact(to raft.Index) error {
	if index := min(toIndex(to), c.BasicStatus().Applied); index >= c.storage.first {
		return c.storage.compact(index)
	}
	return nil
}
