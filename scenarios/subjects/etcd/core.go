package etcd

import (
	"cmp"

	etcd "go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"raftsim/raft"
	"raftsim/scenarios/subject"
)

// core is one node. RawNode provides Propose and ReadIndex.
type core struct {
	*etcd.RawNode
	host    *subject.Host
	storage *storage
	mode    mode
	// random seeds the library's draw of its election timeout. Unless the scenario sets own_timeouts, Ready overwrites
	// the result through timeout, because saved failures depend on the host's draws.
	random  *source
	timeout *int
	// pending is the latest Ready. writing reports whether the next one has to wait for it.
	pending          etcd.Ready
	writing, durable bool
	unapplied        unapplied
}

// A wrong signature would silently turn a feature off, so assert the optional interfaces.
var _ interface {
	subject.Persister
	subject.Reader
	subject.Transferer
	subject.Changer
	subject.Compacter
	subject.Applier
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
	random := newSource(host)
	defer random.leave(random.enter())
	node, err := etcd.NewRawNode(config)
	if err != nil {
		return nil, err
	}
	timeout := subject.Field[int](node, "raft", "randomizedElectionTimeout")
	return &core{RawNode: node, host: host, storage: store, mode: m, random: random, timeout: timeout}, nil
}

// Ready implements [subject.Core].
func (c *core) Ready(out *subject.Ready[message]) bool {
	if !c.host.OwnTimeouts {
		*c.timeout = c.host.ElectionTimeout()
	}
	if c.writing || !c.HasReady() {
		return false
	}
	c.pending = c.RawNode.Ready()
	c.writing, c.durable = !c.mode.async(), false
	rd := &c.pending
	c.reportState(rd, &out.Output)
	if err := c.storage.save(rd, &out.Output); err != nil {
		c.host.Fail(err)
		return false
	}
	if err := c.apply(rd, out); err != nil {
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

func (c *core) send(m message, out *subject.Ready[message]) {
	switch to := get(m.To); {
	case to == etcd.LocalApplyThread && c.host.AppliesLate():
		c.unapplied.responses = append(c.unapplied.responses, m.Responses...)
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

// ChangeMembers implements [subject.Changer].
func (c *core) ChangeMembers(changes []subject.MemberChange) error {
	return c.ProposeConfChange(toConfChange(changes))
}

// Match implements [subject.Changer].
func (c *core) Match(id uint64) raft.Index { return fromIndex(c.Status().Progress[id].Match) }
