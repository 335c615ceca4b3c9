package main

import (
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// transfer is an encoded snapshot in flight. The leader has all of its data, and the follower a prefix.
type transfer struct {
	index raftdef.Index
	term  raftdef.Term
	data  []byte
	// offset is the length of that prefix, as far as the leader knows.
	offset int
}

func (c *core) sendChunk(f *follower) {
	t := &f.outgoing
	if t.index < f.next || t.offset == 0 && t.index < c.base {
		s := c.host.Snapshot()
		*t = transfer{index: s.Index, term: s.Term, data: s.Encode()}
	}
	chunk := t.data[t.offset:]
	if c.has(chunkedSnapshots) {
		chunk = chunk[:min(len(chunk), chunkBytes)]
	}
	m := c.send(f.id, subject.RPC{Kind: raftdef.MsgInstallSnapshot, Index: t.index, LogTerm: t.term, Snapshot: chunk})
	m.Offset, m.Size = t.offset, len(t.data)
}

func (c *core) receiveChunk(m *message) error {
	prefix := c.matches(m.Index, m.LogTerm)
	if prefix && (!c.has(installsPrefix) || m.Index <= c.commit) {
		if c.has(durableCommit) {
			c.learnCommit(m.Index)
		}
		c.acknowledge(m.Index)
		return nil
	}
	t := &c.incoming
	if t.index != m.Index {
		*t = transfer{index: m.Index}
	}
	if m.Offset == len(t.data) {
		t.data = append(t.data, m.Snapshot...)
	}
	if len(t.data) < m.Size {
		c.send(m.From, subject.RPC{Kind: raftdef.MsgInstallReply, Index: m.Index}).Offset = len(t.data)
		return nil
	}
	s, err := subject.DecodeSnapshot(t.data)
	if err != nil {
		return err
	}
	log := raftLog{base: s.Index, baseTerm: s.Term, written: s.Index}
	if prefix {
		log.entries = c.entries[s.Index-c.base:]
	}
	c.raftLog = log
	c.installed, c.commit, c.applied, c.incoming = s, s.Index, s.Index, transfer{}
	c.acknowledge(s.Index)
	return nil
}
