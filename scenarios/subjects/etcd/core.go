package etcd

import (
	"cmp"
	"fmt"

	etcd "go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"raftsim/raft"
	"raftsim/scenarios/subject"
)

// core is one node. RawNode provides Tick, Campaign, Step, Propose, ReadIndex and TransferLeader.
type core struct {
	*etcd.RawNode
	host    *subject.Host
	storage *storage
	mode    mode
	// timeout points at the library's election timeout. The library takes it from crypto/rand, so Ready overwrites it
	// with a value that depends on the seed.
	timeout *int
	// pending is the latest Ready. writing reports whether the next one has to wait until that is durable.
	pending etcd.Ready
	writing bool
}

// A wrong signature would silently turn a feature off, so assert the optional interfaces.
var _ interface {
	subject.Persister
	subject.Reader
	subject.Transferer
	subject.Changer
	subject.Compacter
	subject.Explainer[message]
	subject.Cloner[message]
} = (*core)(nil)

func newCore(host *subject.Host, m mode) (*core, error) {
	store, err := loadStorage(host)
	if err != nil {
		return nil, err
	}
	config := &etcd.Config{
		ID:                        host.ID,
		ElectionTick:              host.ElectionTicks,
		HeartbeatTick:             host.HeartbeatTicks,
		Storage:                   store,
		AsyncStorageWrites:        m.async(),
		MaxSizePerMsg:             uint64(cmp.Or(host.MaxAppendBytes, 1<<20)),
		MaxInflightMsgs:           host.MaxInflight,
		MaxUncommittedEntriesSize: uint64(host.MaxUncommittedBytes),
		PreVote:                   host.PreVote,
		CheckQuorum:               host.CheckQuorum,
		DisableProposalForwarding: true,
		StepDownOnRemoval:         true,
		Logger:                    host.Logger(),
	}
	if limit := uint64(host.MaxInflightBytes); limit > 0 {
		// The library requires room for a whole message. Messages of one entry could not keep up with the clients.
		config.MaxSizePerMsg = min(config.MaxSizePerMsg, max(limit, 1<<10))
		config.MaxInflightBytes = max(limit, config.MaxSizePerMsg)
	}
	if host.Lease > 0 {
		config.ReadOnlyOption = etcd.ReadOnlyLeaseBased
	}
	node, err := etcd.NewRawNode(config)
	if err != nil {
		return nil, err
	}
	timeout := subject.Field[int](node, "raft", "randomizedElectionTimeout")
	return &core{RawNode: node, host: host, storage: store, mode: m, timeout: timeout}, nil
}

// Ready implements [subject.Core].
func (c *core) Ready(out *subject.Ready[message]) bool {
	*c.timeout = c.host.ElectionTimeout()
	if c.writing || !c.HasReady() {
		return false
	}
	c.pending = c.RawNode.Ready()
	c.writing = !c.mode.async()
	rd := &c.pending
	c.reportState(rd, &out.Output)
	if err := c.storage.save(rd, &out.Output); err != nil {
		c.host.Fail(err)
		return false
	}
	if err := c.apply(rd, &out.Output); err != nil {
		c.host.Fail(err)
		return false
	}
	for _, m := range rd.Messages {
		c.send(m, out)
	}
	return true
}

// reportState passes on the state that has changed. The host remembers the rest.
func (c *core) reportState(rd *etcd.Ready, out *subject.Output) {
	if rd.SoftState != nil {
		out.Role = roles[rd.RaftState]
		out.Leader = rd.Lead
	}
	out.Commit = max(out.Commit, c.host.Found.Commit) // no Ready reports the recovered commit index
	if !etcd.IsEmptyHardState(rd.HardState) {
		out.Term = raft.Term(get(rd.Term))
		out.Vote = get(rd.Vote)
		out.Commit = fromIndex(get(rd.Commit))
	}
}

// apply hands committed entries and confirmed reads to the host, and applies membership changes to the core.
func (c *core) apply(rd *etcd.Ready, out *subject.Output) error {
	for _, e := range rd.CommittedEntries {
		out.Committed = append(out.Committed, fromEntry(e))
		if get(e.Type) != pb.EntryConfChangeV2 {
			continue
		}
		change, err := decodeConfChange(e.Data)
		if err != nil {
			return fmt.Errorf("decoding the membership change at index %d: %w", get(e.Index), err)
		}
		out.Members = fromConfState(c.ApplyConfChange(change), get(e.Index))
	}
	for _, read := range rd.ReadStates {
		out.Reads = append(out.Reads, subject.Read{Index: fromIndex(read.Index), Context: read.RequestCtx})
	}
	return nil
}

func (c *core) send(m message, out *subject.Ready[message]) {
	switch to := get(m.To); {
	case etcd.IsLocalMsgTarget(to):
		// The host does the work of the storage threads, and their responses wait for it.
		for _, response := range m.Responses {
			out.Send(get(response.To), response)
		}
	case c.waitsForDisk(m, out.Role):
		out.Send(to, m)
	default:
		out.SendNow(to, m)
	}
	if get(m.Type) == pb.MsgSnap {
		c.ReportSnapshot(get(m.To), etcd.SnapshotFinish) // if it is lost, the next probe finds out
	}
}

// waitsForDisk reports whether a message may only leave once its Ready is durable.
func (c *core) waitsForDisk(m message, role raft.Role) bool {
	switch c.mode {
	case modeEarly:
		return false
	case modeAsync:
		return get(m.Type) == pb.MsgVote
	default:
		return role != raft.Leader // a leader writes in parallel with its followers (dissertation §10.2.1)
	}
}

// Persisted implements [subject.Persister].
func (c *core) Persisted(raft.Index) {
	if c.writing {
		c.writing = false
		c.Advance(c.pending)
	}
}

// ChangeMembers implements [subject.Changer].
func (c *core) ChangeMembers(changes []subject.MemberChange) error {
	return c.ProposeConfChange(toConfChange(changes))
}

// Match implements [subject.Changer].
func (c *core) Match(id uint64) raft.Index { return fromIndex(c.Status().Progress[id].Match) }

// Compact implements [subject.Compacter].
func (c *core) Compact(to raft.Index) error { return c.storage.compact(toIndex(to)) }
