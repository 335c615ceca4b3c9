// This file replaces the course's Persister. In most layouts it joins the solution's package, so it declares few names.

package persister

import (
	raftsimBytes "bytes"
	raftsimSync "sync"
)

// Persister holds the saved state. Some solutions read the first three fields, so these have the course's names.
type Persister struct {
	mu                  raftsimSync.Mutex
	raftstate, snapshot []byte
	neverNil            bool
	store               func(state, snapshot []byte)
}

// RaftsimPersister returns a persister with recovered contents. store must make a change durable, atomically.
func RaftsimPersister(state, snapshot []byte, neverNil bool, store func(state, snapshot []byte)) *Persister {
	return &Persister{raftstate: state, snapshot: snapshot, neverNil: neverNil, store: store}
}

// replace keeps the contents of a part that is nil.
func (p *Persister) replace(state, snapshot *[]byte) {
	p.mu.Lock()
	defer p.mu.Unlock()
	oldState, oldSnapshot := p.raftstate, p.snapshot
	if state != nil {
		p.raftstate = raftsimBytes.Clone(*state)
	}
	if snapshot != nil {
		p.snapshot = raftsimBytes.Clone(*snapshot)
	}
	if !raftsimBytes.Equal(oldState, p.raftstate) || !raftsimBytes.Equal(oldSnapshot, p.snapshot) {
		p.store(p.raftstate, p.snapshot)
	}
}

func (p *Persister) read(part *[]byte) []byte {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.neverNil && *part == nil {
		return []byte{}
	}
	return raftsimBytes.Clone(*part)
}

func (p *Persister) Save(state, snapshot []byte)                 { p.replace(&state, &snapshot) }
func (p *Persister) SaveStateAndSnapshot(state, snapshot []byte) { p.replace(&state, &snapshot) }
func (p *Persister) SaveRaftState(state []byte)                  { p.replace(&state, nil) }
func (p *Persister) SaveSnapshot(snapshot []byte)                { p.replace(nil, &snapshot) }
func (p *Persister) ReadRaftState() []byte                       { return p.read(&p.raftstate) }
func (p *Persister) ReadSnapshot() []byte                        { return p.read(&p.snapshot) }
func (p *Persister) RaftStateSize() int                          { return len(p.ReadRaftState()) }
func (p *Persister) SnapshotSize() int                           { return len(p.ReadSnapshot()) }
