// This file encodes and restores the snapshots of the store.

package main

import (
	"bytes"
	"encoding/binary"
	"encoding/gob"
	"maps"
	"reflect"
	"slices"
)

const (
	// anyIndex is the index of a snapshot that the persister holds, for which no message gives one.
	anyIndex = -1
	// Where a solution may wrap a snapshot in data of its own, the snapshot ends with its length and endMark.
	endMark, lengthSize = "raftsim!", 4
)

// encode returns a snapshot. Some solutions decode that of the course's tests, so it also is an index and a list.
func (s *store) encode() []byte {
	var pairs []any
	for _, key := range slices.Sorted(maps.Keys(s.data)) {
		pairs = append(pairs, key, s.data[key])
	}
	var snapshot bytes.Buffer
	encoder := gob.NewEncoder(&snapshot)
	check(encoder.Encode(s.applied))
	check(encoder.Encode(pairs))
	if decodesSaved {
		return snapshot.Bytes()
	}
	return append(binary.BigEndian.AppendUint32(snapshot.Bytes(), uint32(snapshot.Len())), endMark...)
}

// decodeSnapshot reports whether data is a result of encode, or contains one that has an endMark.
func decodeSnapshot(data []byte) (index int, values map[string]string, ok bool) {
	if end := bytes.LastIndex(data, []byte(endMark)) - lengthSize; end >= 0 {
		data = data[max(0, end-int(binary.BigEndian.Uint32(data[end:]))):end]
	}
	var pairs []any
	decoder := gob.NewDecoder(bytes.NewReader(data))
	if decoder.Decode(&index) != nil || decoder.Decode(&pairs) != nil || len(pairs)%2 != 0 {
		return 0, nil, false
	}
	values = map[string]string{}
	for pair := range slices.Chunk(pairs, 2) {
		key, isKey := pair[0].(string)
		value, isValue := pair[1].(string)
		if !isKey || !isValue {
			return 0, nil, false
		}
		values[key] = value
	}
	return index, values, true
}

// restoreSaved runs before Make. A tester that never reads the persister leaves its layout to the solution.
func (s *store) restoreSaved() {
	saved := s.persister.ReadSnapshot()
	if state := s.persister.ReadRaftState(); len(saved) == 0 && bytes.Contains(state, []byte(endMark)) {
		saved = state
	}
	if len(saved) == 0 {
		return
	}
	if !decodesSaved {
		_, _, readable := decodeSnapshot(saved)
		s.opaque = !readable
	}
	if !s.opaque {
		s.restore(saved, anyIndex)
	}
}

// install handles an ApplyMsg with a snapshot.
func (s *store) install(m reflect.Value) {
	index, snapshot := field(m, "SnapshotIndex", 0), field[[]byte](m, "Snapshot", nil)
	accepted := index > 0 || len(snapshot) > 0 // some solutions announce at their start that they have none
	if accepted && offersSnapshots {
		<-s.made
		s.calls.run("CondInstallSnapshot", func() { accepted = offerSnapshot(s.raft, m) })
	}
	if accepted {
		s.restore(snapshot, index)
	}
}

func (s *store) restore(snapshot []byte, claimed int) {
	index, data, ok := decodeSnapshot(snapshot)
	if !ok {
		report("unreadable snapshot of %d bytes", len(snapshot))
		return
	}
	if claimed == anyIndex {
		claimed = index
	}
	report("restored snapshot %d with index %d after %d", index, claimed, s.applied)
	s.locked(func() { s.applied, s.restored, s.data = index, index, data })
}
