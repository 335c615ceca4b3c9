package raft

// Persister holds the state that survives a restart. raftsim replaces it with one that uses a simulated disk.
type Persister struct{ state []byte }

// MakePersister returns an empty persister.
func MakePersister() *Persister { return &Persister{} }

// Save replaces the state.
func (p *Persister) Save(state, _ []byte) { p.state = state }

// ReadRaftState returns the state.
func (p *Persister) ReadRaftState() []byte { return p.state }
