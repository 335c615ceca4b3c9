package main

import (
	"encoding/json"
	"errors"
	"slices"

	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
	"raftsim/raft/wal"
	"raftsim/scenarios/subject"
)

// bug is a mistake that the stored replays add to the core. The zero value is the correct core.
type bug struct {
	// boot runs after a start, and tick before each tick.
	boot, tick func(c *core)
	// before may change a message or the core, and reports whether it has handled the message.
	before func(c *core, m *message) bool
	after  func(c *core, m *message)
	// ready runs before the core hands over its work.
	ready func(c *core, out *subject.Ready[*message])
	// wrap adds optional interfaces. machine and storage replace the host's.
	wrap    func(c buggyCore) subject.Core[*message]
	machine func() subject.Machine
	storage func(wal.FS, raftdef.Birth) (subject.Storage, *subject.Found, error)
}

var bugs = map[string]bug{
	"refusal-counts-as-vote": {before: func(_ *core, m *message) bool {
		m.Refused = m.Refused && m.Kind != raftdef.MsgVoteReply
		return false
	}},
	"votes-twice": {before: func(c *core, m *message) bool {
		again := m.Kind == raftdef.MsgRequestVote && m.Term == c.term && c.vote != 0 && c.role == raftdef.Follower
		if again {
			c.send(m.From, subject.RPC{Kind: raftdef.MsgVoteReply})
		}
		return again
	}},
	"votes-for-any-log": {before: func(_ *core, m *message) bool {
		if m.Kind == raftdef.MsgRequestVote {
			m.LogTerm = m.Term
		}
		return false
	}},
	"ignores-previous-term": {before: func(c *core, m *message) bool {
		if m.Kind == raftdef.MsgAppendEntries && m.Index <= c.last() {
			m.LogTerm = c.termAt(m.Index)
		}
		return false
	}},
	"commits-alone": {tick: func(c *core) {
		if c.role == raftdef.Leader && c.durable > c.commit {
			c.commit, c.changed = c.durable, true
		}
	}},
	"commits-earlier-term": {after: func(c *core, m *message) {
		acknowledged := m.Kind == raftdef.MsgAppendReply && !m.Refused && m.Term == c.term
		if acknowledged && c.role == raftdef.Leader && m.Index <= c.durable && m.Index > c.commit {
			c.commit, c.changed = m.Index, true
		}
	}},
	"commits-rejected-append": {after: func(c *core, m *message) {
		if m.Kind == raftdef.MsgAppendEntries && m.Term == c.term {
			c.commit = max(c.commit, min(m.Commit, c.last()))
		}
	}},
	"acknowledges-before-sync": {ready: func(c *core, out *subject.Ready[*message]) {
		var later []*message
		for _, m := range c.outbox {
			if m.Kind == raftdef.MsgAppendReply && m.Index > 1 { // the first reply would fail for its term
				out.SendNow(m.To, m)
			} else {
				later = append(later, m)
			}
		}
		c.outbox = later
	}},
	"restart-forgets-vote": {boot: func(c *core) { c.vote = 0 }},
	"restart-drops-last-entry": {storage: func(fs wal.FS, birth raftdef.Birth) (subject.Storage, *subject.Found, error) {
		disk, found, err := subject.OpenDisk(fs, birth)
		if err == nil && len(found.Entries) > 0 {
			found.Entries = found.Entries[:len(found.Entries)-1]
		}
		return disk, found, err
	}},
	"panics-at-conflict": {before: requireMatch},
	"never-campaigns-again": {tick: func(c *core) {
		if c.role == raftdef.Candidate {
			c.elapsed = 0
		}
	}},
	"ignores-rejections": {before: func(c *core, m *message) bool {
		return m.Kind == raftdef.MsgAppendReply && m.Refused && m.Term == c.term
	}},
	"ignores-snapshots": {before: func(c *core, m *message) bool {
		if m.Kind == raftdef.MsgInstallSnapshot {
			c.restartTimer()
		}
		return m.Kind == raftdef.MsgInstallSnapshot
	}},
	"refusal-restarts-timer": {after: func(c *core, m *message) {
		if m.Kind == raftdef.MsgRequestVote {
			c.restartTimer()
		}
	}},
	"reads-without-quorum": {wrap: func(c buggyCore) subject.Core[*message] { return &localReader{buggyCore: c} }},
	"counts-removed-node": {
		wrap: func(c buggyCore) subject.Core[*message] { return &remover{buggyCore: c} },
	},
	"restore-loses-state": {machine: func() subject.Machine { return &emptyAfterRestore{Store: kv.NewStore()} }},
	"drops-writes":        {machine: func() subject.Machine { return droppingWrites{kv.NewStore()} }},
	"repeats-writes":      {machine: func() subject.Machine { return repeatingWrites{kv.NewStore()} }},
}

// requireMatch panics at an append whose previous entry conflicts with the log.
func requireMatch(c *core, m *message) bool {
	if m.Kind == raftdef.MsgAppendEntries && m.Term >= c.term && m.Index <= c.last() && !c.matches(m.Index, m.LogTerm) {
		panic("the previous entry has another term")
	}
	return false
}

func (b bug) subject() *subject.Subject {
	const used = pipeline | preVote | checkQuorum | smallAppends
	s := used.stepped()
	s.Machine, s.Storage, s.SingleChanges = b.machine, b.storage, true
	s.New = func(host *subject.Host) (subject.Core[*message], error) {
		c := buggyCore{newCore(host, used), b}
		if b.boot != nil {
			b.boot(c.core)
		}
		if b.wrap != nil {
			return b.wrap(c), nil
		}
		return c, nil
	}
	return s.Subject()
}

// buggyCore calls the hooks of a bug.
type buggyCore struct {
	*core
	bug bug
}

func (c buggyCore) Tick() {
	if c.bug.tick != nil {
		c.bug.tick(c.core)
	}
	c.core.Tick()
}

func (c buggyCore) Step(m *message) error {
	if c.bug.before != nil && c.bug.before(c.core, m) {
		return nil
	}
	err := c.core.Step(m)
	if c.bug.after != nil {
		c.bug.after(c.core, m)
	}
	return err
}

func (c buggyCore) Ready(out *subject.Ready[*message]) bool {
	if c.bug.ready != nil {
		c.bug.ready(c.core, out)
	}
	return c.core.Ready(out)
}

// localReader serves a leader's reads at its commit index, without confirming that it still leads.
type localReader struct {
	buggyCore
	reads []subject.Read
}

func (r *localReader) ReadIndex(context []byte) {
	if r.role == raftdef.Leader && r.termAt(r.commit) == r.term {
		r.reads, r.changed = append(r.reads, subject.Read{Index: r.commit, Context: slices.Clone(context)}), true
	}
}

func (r *localReader) Ready(out *subject.Ready[*message]) bool {
	if !r.buggyCore.Ready(out) {
		return false
	}
	out.Reads, r.reads = r.reads, nil
	return true
}

// remover can remove a follower. A leader keeps counting the acknowledgements of the removed node.
type remover struct{ buggyCore }

func (r *remover) ChangeMembers(changes []subject.MemberChange) error {
	pending := slices.ContainsFunc(r.between(r.applied, r.last()), isConfiguration)
	if changes[0].To != subject.Stranger || pending {
		return errors.New("only one removal at a time is supported")
	}
	data, err := json.Marshal(changes[0].ID)
	if err != nil {
		return err
	}
	if err := r.Propose(data); err != nil {
		return err
	}
	r.entries[len(r.entries)-1].Kind = raftdef.EntryConfiguration
	return nil
}

func isConfiguration(e raftdef.Entry) bool { return e.Kind == raftdef.EntryConfiguration }

func (r *remover) Match(member uint64) raftdef.Index {
	if member == r.host.ID {
		return r.durable
	}
	return r.follower(member).match
}

func (r *remover) Ready(out *subject.Ready[*message]) bool {
	if !r.buggyCore.Ready(out) {
		return false
	}
	for _, e := range out.Committed {
		if !isConfiguration(e) {
			continue
		}
		var removed uint64
		if err := json.Unmarshal(e.Data, &removed); err != nil {
			r.host.Fail(err)
			return false
		}
		r.host.Voters = slices.DeleteFunc(slices.Clone(r.host.Voters), func(id uint64) bool { return id == removed })
		out.Members = &subject.Members{Voters: r.host.Voters, Since: e.Index}
	}
	return true
}

// emptyAfterRestore ignores the content of a snapshot.
type emptyAfterRestore struct{ *kv.Store }

func (s *emptyAfterRestore) Restore([]byte) error {
	s.Store = kv.NewStore()
	return nil
}

// droppingWrites acknowledges the puts after the fifth entry, but stores them under another key.
type droppingWrites struct{ *kv.Store }

func (s droppingWrites) Apply(index raftdef.Index, data []byte) (kv.Effect, error) {
	c, err := kv.Decode(data)
	if err != nil || c.Request.Op != kv.Put || index <= 5 {
		return s.Store.Apply(index, data)
	}
	c.Request.Key = "lost"
	return s.Store.Apply(index, kv.Encode(nil, &c.Request, c.Time))
}

// repeatingWrites numbers the requests by their index, so that a retry looks like a new request.
type repeatingWrites struct{ *kv.Store }

func (s repeatingWrites) Apply(index raftdef.Index, data []byte) (kv.Effect, error) {
	c, err := kv.Decode(data)
	if err != nil || c.Request.Op == kv.Open || c.Request.Op == kv.Expire {
		return s.Store.Apply(index, data)
	}
	seq := c.Request.Seq
	c.Request.Seq = uint64(index)
	effect, err := s.Store.Apply(index, kv.Encode(nil, &c.Request, c.Time))
	effect.Seq = seq
	return effect, err
}
