package subject

import (
	"encoding/binary"
	"errors"

	"raftsim/raft/raftdef"
)

// Snapshot replaces the log up to an index.
type Snapshot struct {
	Index raftdef.Index
	Term  raftdef.Term
	// Members is the membership at Index.
	Members
	// Data is the serialized state machine.
	Data []byte
}

// lists are those of the members that a snapshot holds.
func (m *Members) lists() [4]*[]uint64 {
	return [...]*[]uint64{&m.Voters, &m.Outgoing, &m.Learners, &m.Demoted}
}

// Encode serializes the snapshot for sending.
func (s *Snapshot) Encode() []byte {
	b := binary.AppendUvarint(nil, uint64(s.Index))
	b = binary.AppendUvarint(b, uint64(s.Term))
	b = binary.AppendUvarint(b, uint64(s.Members.Since))
	for _, list := range s.Members.lists() {
		b = binary.AppendUvarint(b, uint64(len(*list)))
		for _, id := range *list {
			b = binary.AppendUvarint(b, id)
		}
	}
	return append(b, s.Data...)
}

var errSnapshot = errors.New("subject: the data was not produced by Snapshot.Encode")

// DecodeSnapshot decodes the output of [Snapshot.Encode]. The result aliases b.
func DecodeSnapshot(b []byte) (*Snapshot, error) {
	number := func() uint64 {
		v, n := binary.Uvarint(b)
		if n <= 0 {
			b = nil
			return 0
		}
		b = b[n:]
		return v
	}
	s := &Snapshot{Index: raftdef.Index(number()), Term: raftdef.Term(number())}
	s.Members.Since = raftdef.Index(number())
	for _, list := range s.Members.lists() {
		for k := number(); k > 0 && len(b) > 0; k-- {
			*list = append(*list, number())
		}
	}
	if b == nil || len(s.Members.Voters) == 0 {
		return nil, errSnapshot
	}
	s.Data = b
	return s, nil
}

// file is the snapshot as package snapshot keeps it. The configuration of package raft that such a file has to have says nothing.
func (s *Snapshot) file() *raftdef.Snapshot {
	return &raftdef.Snapshot{Index: s.Index, Term: s.Term, Data: s.Encode(), Configuration: raftdef.Configuration{Voters: []raftdef.Member{{ID: 1, Incarnation: 1}}}}
}
