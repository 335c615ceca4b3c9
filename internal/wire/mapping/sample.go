package mapping

import (
	"cmp"
	"slices"
	"strings"

	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
)

// maxSample bounds the messages and entries that are kept to learn from, and again the values of their records.
const maxSample = 1 << 16

// sample holds the first messages of the start-up check, with their numbers as on the wire.
type sample struct {
	messages []wire.Message
	size     int
	// records holds the input up to the end of the idle period, so that other field names can be tried on it.
	records []linkedRecord
	values  int
	// coded holds the replies whose outcome is unknown, or was read from a number.
	coded []codedReply

	// idle and settled delimit the idle period in messages, and idleRecord is its start in records. Faults may follow
	// it. settled is 0 if there was no such period.
	idle, settled, idleRecord int
	// faults is the number of messages before [Mapper.MarkFault], or 0.
	faults int
	// writes counts the acknowledged writes that had added an entry by then.
	writes int
	// waitsForAcks is set if a write stayed unanswered while the followers' acknowledgements were held.
	waitsForAcks bool
	elections    elections
}

type linkedRecord struct {
	link   Link
	record record.Record
}

// Learns reports whether the protocol leaves the names of fields and the numbering of the log to be learned.
func (m *Mapper) Learns() bool { return !m.seen.known() }

// MarkIdle records that no write is in progress, and that the leader has had time to replicate and commit its log.
func (m *Mapper) MarkIdle() {
	m.sample.idle, m.sample.idleRecord = len(m.sample.messages), len(m.sample.records)
}

// MarkSettled ends the period that [Mapper.MarkIdle] has begun, after a few heartbeats without a new entry or an
// election. writes is the number of acknowledged writes that have added an entry. Later messages may follow a fault, so
// they teach no habit, and only test one: the next vote request shows the log that a follower has made of the appends.
func (m *Mapper) MarkSettled(writes int) {
	if s := m.sample; s.size <= maxSample {
		s.settled, s.writes = len(s.messages), writes
	}
	m.seen.others = slices.Clone(m.seen.others)
	for i := range m.seen.others {
		m.seen.others[i].FaultFree = true
	}
}

// MarkFault records that a fault begins. Later messages teach no habit, even if the cluster has never settled.
func (m *Mapper) MarkFault() { m.sample.faults = cmp.Or(m.sample.faults, len(m.sample.messages)) }

// MarkWaitsForAcks records that the leader sent a write's entry, and did not answer while the replies were held.
func (m *Mapper) MarkWaitsForAcks() { m.sample.waitsForAcks = true }

func (s *sample) add(m *wire.Message) {
	s.elections.add(m)
	s.size += 1 + len(m.Entries)
	if s.size <= maxSample {
		kept := *m
		kept.Entries = slices.Clone(m.Entries)
		s.messages = append(s.messages, kept)
	}
}

// addRecord keeps a copy of a record. A nil sample keeps nothing.
func (s *sample) addRecord(link Link, r *record.Record) {
	if s == nil || s.settled > 0 || s.values > maxSample {
		return
	}
	kept := *r
	kept.Method, kept.Body = strings.Clone(r.Method), s.clone(r.Body)
	s.records = append(s.records, linkedRecord{link, kept})
}

// clone copies a value, whose texts may share memory with the buffer of a connection.
func (s *sample) clone(v record.Value) record.Value {
	s.values += 1 + len(v.Text)/64
	v.Text, v.Fields = strings.Clone(v.Text), slices.Clone(v.Fields)
	for i, f := range v.Fields {
		v.Fields[i] = record.Field{Name: strings.Clone(f.Name), Value: s.clone(f.Value)}
	}
	return v
}

// faultFree returns the messages that no fault has preceded.
func (s *sample) faultFree() []wire.Message {
	return s.messages[:cmp.Or(s.settled, s.faults, len(s.messages))]
}

// idlePeriod returns the messages of the settled cluster, if there are any.
func (s *sample) idlePeriod() []wire.Message {
	if s.settled == 0 {
		return nil
	}
	return s.messages[s.idle:s.settled]
}

// settledVote returns the first vote request after the idle period, or nil. Its sender had received the whole log.
func (s *sample) settledVote() *wire.Message {
	if s.settled == 0 {
		return nil
	}
	later := pick(s.messages[s.settled:], wire.HasIndex, wire.Vote, wire.PreVote)
	if len(later) == 0 {
		return nil
	}
	return later[0]
}

// pick returns the messages that have the fields and are of one of the kinds.
func pick(messages []wire.Message, has wire.Fields, kinds ...wire.Kind) []*wire.Message {
	var found []*wire.Message
	for i := range messages {
		if m := &messages[i]; slices.Contains(kinds, m.Kind) && m.Has.All(has) {
			found = append(found, m)
		}
	}
	return found
}
