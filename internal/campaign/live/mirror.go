package live

import (
	"fmt"

	"raftsim/checker"
	"raftsim/raft/raftdef"
	"raftsim/raft/raftpb"
)

// mirror is what a real node has shown of itself: a [scenarios.Mirror], the methods of a process apart.
type mirror struct {
	shown       bool
	status      raftdef.Status
	incarnation raftdef.Incarnation
	config      *raftdef.Configuration
	digest      uint64
	// log has the entries after status.Base. changed is the lowest index that was written since it was last observed, 0 for none.
	log     []raftdef.Entry
	changed raftdef.Index
}

// take takes in a sight. The error says why it contradicts itself or those before.
func (m *mirror) take(s *raftpb.Sight) error {
	if len(s.Configuration) > 0 {
		c, err := readConfiguration(s.Configuration)
		if err != nil {
			return err
		}
		m.config = c
	}
	if m.config == nil {
		return fmt.Errorf("the first state report has no membership")
	}
	base, last, changed := raftdef.Index(s.Base), raftdef.Index(s.LastIndex), raftdef.Index(s.Changed)
	if err := m.move(base, last, changed, s.Entries); err != nil {
		return err
	}
	m.shown = true
	m.incarnation, m.digest = raftdef.Incarnation(s.Incarnation), s.Digest
	term := raftdef.Term(s.BaseTerm)
	if n := len(m.log); n > 0 {
		term = m.log[n-1].Term
	}
	m.status = raftdef.Status{
		ID: m.status.ID, Role: raftdef.Role(s.Role), Term: raftdef.Term(s.Term), Vote: raftdef.NodeID(s.Vote), Leader: raftdef.NodeID(s.Leader),
		Base: base, BaseTerm: raftdef.Term(s.BaseTerm), LastIndex: last, LastTerm: term,
		Commit: raftdef.Index(s.Commit), Applied: raftdef.Index(s.Applied), ConfigurationIndex: raftdef.Index(s.ConfigurationIndex),
		DurableIndex: raftdef.Index(s.DurableIndex), DurableHard: raftdef.HardState{Term: raftdef.Term(s.DurableTerm), Vote: raftdef.NodeID(s.DurableVote)},
	}
	return nil
}

// move brings the log to where it begins now, and puts entries in their place.
func (m *mirror) move(base, last, changed raftdef.Index, entries []*raftpb.Entry) error {
	was := m.status.Base
	switch {
	case base < was:
		return fmt.Errorf("the log's base index is %d, but was %d before", base, was)
	case base-was >= raftdef.Index(len(m.log)):
		m.log = nil
	default:
		m.log = m.log[base-was:]
	}
	end := base + raftdef.Index(len(m.log))
	if changed == 0 {
		if end != last {
			return fmt.Errorf("the log ends at %d, but at %d according to earlier reports", last, end)
		}
		return nil
	}
	if changed <= base || changed > end+1 || changed+raftdef.Index(len(entries)) != last+1 {
		return fmt.Errorf("got %d entries from index %d for a log spanning %d to %d, known up to %d",
			len(entries), changed, base, last, end)
	}
	m.log = m.log[:changed-base-1]
	for k, e := range entries {
		m.log = append(m.log, raftdef.Entry{
			Index: changed + raftdef.Index(k), Term: raftdef.Term(e.GetTerm()), Kind: raftdef.EntryKind(e.GetKind()), Data: e.GetData(),
		})
	}
	if m.changed == 0 || changed < m.changed {
		m.changed = changed
	}
	return nil
}

// readConfiguration reads one that may be of nobody.
func readConfiguration(data []byte) (*raftdef.Configuration, error) {
	nobody := &raftdef.Configuration{}
	if string(data) == string(nobody.Encode(nil)) {
		return nobody, nil
	}
	c, err := raftdef.DecodeConfiguration(data)
	return &c, err
}

// Shown implements [scenarios.Mirror], and so do the others.
func (m *mirror) Shown() bool                           { return m.shown }
func (m *mirror) Digest() uint64                        { return m.digest }
func (m *mirror) Status() raftdef.Status                { return m.status }
func (m *mirror) Configuration() *raftdef.Configuration { return m.config }
func (m *mirror) Incarnation() raftdef.Incarnation      { return m.incarnation }
func (m *mirror) Leader() raftdef.NodeID                { return m.status.Leader }

// Entries returns those of the log from lo to hi.
func (m *mirror) Entries(lo, hi raftdef.Index) []raftdef.Entry {
	base := m.status.Base
	lo, hi = max(lo, base+1), min(hi, m.status.LastIndex)
	if lo > hi {
		return nil
	}
	return m.log[lo-base-1 : hi-base]
}

// Observe shows it to the checker.
func (m *mirror) Observe(o *checker.Observation) {
	s := &m.status
	o.Incarnation, o.Role, o.Term, o.Vote = m.incarnation, s.Role, s.Term, s.Vote
	o.Base, o.BaseTerm, o.LastIndex = s.Base, s.BaseTerm, s.LastIndex
	o.DurableIndex, o.DurableTerm, o.DurableVote = s.DurableIndex, s.DurableHard.Term, s.DurableHard.Vote
	o.Commit, o.Applied = s.Commit, s.Applied
	o.Configuration, o.ConfigurationIndex = m.config, s.ConfigurationIndex
	if m.changed != 0 {
		o.Changed = max(m.changed, s.Base+1)
		o.Suffix = m.Entries(o.Changed, s.LastIndex)
		m.changed = 0
	}
}
