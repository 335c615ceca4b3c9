// Package fsm tests a state machine that was written for github.com/hashicorp/raft. [Subject] is its only function:
//
//	func TestStore(t *testing.T) {
//		app := subject.Application[command, string]{Name: "store", Generate: generate}
//		suite.Run(t, fsm.Subject(app, newStore))
//	}
package fsm

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/hashicorp/raft"

	"raftsim/internal/model/statemachine"
	"raftsim/scenarios/subject"
)

// Subject is [subject.Application.Subject] for the FSMs that create returns. It replaces the application's New.
//
// An entry's Data is the command: a string or []byte as it is, and any other type as JSON. Its Index counts the
// commands, and its AppendedAt advances by a second with each. A query gets the index of the latest command. A
// [raft.BatchingFSM] gets batches of one entry.
//
// A result is the response as text: a string or []byte as it is, "error: " and the message for an error, and JSON for
// any other value, including nil. Persist is also called after further commands, as in the library.
//
// The FSM may have the methods Digest and Close of a [subject.StateMachine]. The application's Close receives only a
// wrapper, so release an FSM in its own method.
func Subject[C any, F raft.FSM](app subject.Application[C, string], create func() F) *subject.Subject {
	app.New = func() subject.StateMachine[C, string] { return &machine[C]{fsm: create(), readOnly: app.ReadOnly} }
	return app.Subject()
}

type machine[C any] struct {
	fsm      raft.FSM
	readOnly func(C) bool
	// index is that of the latest command. The library keeps it beside a snapshot, and this wrapper in front of it.
	index uint64
}

const indexBytes = 8

// Wrapped lets raftsim find the FSM's optional methods and its fields.
func (m *machine[C]) Wrapped() statemachine.Origin { return statemachine.Origin{Value: m.fsm} }

func (m *machine[C]) Apply(command C) string {
	data, err := statemachine.Encode(command)
	if err != nil {
		panic(err) // the command has just been decoded from this encoding
	}
	if m.readOnly == nil || !m.readOnly(command) {
		m.index++
	}
	entry := &raft.Log{
		Index: m.index, Term: 1, Type: raft.LogCommand, Data: []byte(data),
		AppendedAt: time.Date(2020, 1, 1, 0, 0, int(m.index), 0, time.UTC),
	}
	batching, ok := m.fsm.(raft.BatchingFSM)
	if !ok {
		return describe(m.fsm.Apply(entry))
	}
	responses := batching.ApplyBatch([]*raft.Log{entry})
	if len(responses) != 1 { // the library panics too
		panic(fmt.Sprintf("ApplyBatch returned %d responses for 1 entry", len(responses)))
	}
	return describe(responses[0])
}

func (m *machine[C]) PrepareSnapshot() (func() ([]byte, error), error) {
	snapshot, err := m.fsm.Snapshot()
	if err != nil {
		return nil, err
	}
	out := &sink{data: binary.BigEndian.AppendUint64(nil, m.index)}
	return func() ([]byte, error) {
		defer snapshot.Release()
		if err := snapshot.Persist(out); err != nil {
			return nil, err
		}
		if out.canceled {
			return nil, errors.New("the sink was canceled, but Persist returned no error")
		}
		return out.data, nil
	}, nil
}

func (m *machine[C]) Snapshot() ([]byte, error) {
	persist, err := m.PrepareSnapshot()
	if err != nil {
		return nil, err
	}
	return persist()
}

func (m *machine[C]) Restore(data []byte) error {
	m.index = binary.BigEndian.Uint64(data)
	return m.fsm.Restore(io.NopCloser(bytes.NewReader(data[indexBytes:])))
}

// sink behaves like [raft.FileSnapshotSink]: the first call of Close or Cancel counts, and later writes are lost.
type sink struct {
	data             []byte
	closed, canceled bool
}

func (*sink) ID() string { return "raftsim" }

func (s *sink) Write(data []byte) (int, error) {
	if !s.closed {
		s.data = append(s.data, data...)
	}
	return len(data), nil
}

func (s *sink) Close() error {
	s.closed = true
	return nil
}

func (s *sink) Cancel() error {
	s.canceled = s.canceled || !s.closed
	return s.Close()
}
