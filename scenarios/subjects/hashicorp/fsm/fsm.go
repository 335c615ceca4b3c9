// Package fsm tests a state machine that was written for github.com/hashicorp/raft. [Subject] is its only function:
//
//	func TestStore(t *testing.T) {
//		app := subject.Application[command, string]{Name: "store", Generate: generate}
//		suite.Run(t, fsm.Subject(app, newStore))
//	}
package fsm

import (
	"fmt"
	"slices"
	"sync/atomic"

	"github.com/hashicorp/raft"

	"raftsim/internal/model/statemachine"
	"raftsim/scenarios/subject"
)

// Subject is [subject.Application.Subject] for the FSMs that create returns. It replaces the application's New, and
// calls an FSM as hashicorp/raft v1.7.3 does.
//
// Each command or query is a log entry. Its Data is a string or []byte as it is, and any other type as JSON. Indexes
// increase, with gaps for no-ops, barriers and configurations. AppendedAt advances by a second with each command, but
// not with a query. A [raft.BatchingFSM] gets batches of up to 64 entries, including configurations. Any other
// [raft.ConfigurationStore] gets those through StoreConfiguration.
//
// A result is the response as text: a string or []byte as it is, "error: " and the message for an error, and JSON for
// any other value, including nil.
//
// Persist is also called after further commands, and on another goroutine if Apply waits for it. Some snapshots are
// released without Persist. The initial state is saved and restored too, as after a barrier. If the FSM refuses that
// with an error and stays unchanged, the result names a gap.
//
// The FSM may have the methods Digest and Close of a [subject.StateMachine]. The application's Close receives only a
// wrapper, so release an FSM in its own method.
func Subject[C any, F raft.FSM](app subject.Application[C, string], create func() F) *subject.Subject {
	common := new(shared)
	app.New = func() subject.StateMachine[C, string] {
		return typed[C]{&machine{shared: common, fsm: create(), at: afterFirstElection, refused: func(error) {}}}
	}
	s := app.Subject()
	common.spec = s.Capabilities().Application
	common.spec.Constructor = "fsm.Subject(app, newStore)"
	statemachine.LogQueries(common.spec)
	return s
}

// shared belongs to all machines of a subject.
type shared struct {
	spec *statemachine.Spec
	// waitsForSnapshots is set once a call has been blocked while a snapshot was open.
	waitsForSnapshots atomic.Bool
}

// typed adds the type of the commands to a machine.
type typed[C any] struct{ *machine }

func (t typed[C]) Apply(command C) string {
	return t.apply([]string{must(statemachine.Codec[C]{}.Encode(command))})[0]
}

// Adapt is called by [statemachine.Adapt].
func (t typed[C]) Adapt(outer *statemachine.Machine) {
	// A command that was written by hand must get the same bytes as through Apply.
	var codec statemachine.Codec[C]
	recode := func(command string) string { return must(codec.Encode(must(codec.Decode(command)))) }
	library := statemachine.LibraryOf(outer)
	library.OnRefusal = func(report func(error)) { t.refused = report }
	library.Skip, library.Header = t.skip, headerLength
	library.Peek = func(query string) { t.peek(recode(query)) }
	if _, ok := t.fsm.(raft.BatchingFSM); ok {
		library.Batch = func(commands []string) []string {
			recoded := make([]string, len(commands))
			for i, command := range commands {
				recoded[i] = recode(command)
			}
			return t.apply(recoded)
		}
	}
	t.interceptOptionalMethods(outer)
}

// must is for the encoding of a command, which raftsim has validated.
func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// machine takes the part of the library's runFSM.
type machine struct {
	*shared
	fsm raft.FSM
	at  position
	// bootstrapped is set once the FSM is past the first configuration.
	bootstrapped bool
	// hasState is set once the FSM may no longer refuse a snapshot. Until then, queries holds its whole log.
	hasState bool
	queries  [][]byte
	// refused receives the errors that are tolerated in the initial state.
	refused func(error)
	// latest is the most recent snapshot that was not discarded, or nil.
	latest *snapshot
}

// Wrapped lets raftsim find the FSM's optional methods and its fields.
func (m *machine) Wrapped() statemachine.Origin { return statemachine.Origin{Value: m.fsm} }

func (m *machine) interceptOptionalMethods(outer *statemachine.Machine) {
	if digest := outer.Digest; digest != nil {
		outer.Digest = func() uint64 {
			m.bootstrap() // as for a snapshot, which another replica may have taken
			return digest()
		}
	}
	closeFSM := outer.Close
	outer.Close = func() {
		if m.latest != nil {
			m.latest.abandon() // a database waits for its open transactions
		}
		closeFSM()
	}
}

// bootstrap commits the first configuration. It comes late, so that Restore can also be an FSM's first call.
func (m *machine) bootstrap() {
	if !m.bootstrapped {
		m.bootstrapped = true
		m.deliver([]*raft.Log{{Index: 1, Term: 1, Type: raft.LogConfiguration, Data: configuration(false)}})
	}
}

// apply commits some commands at once, and returns their results.
func (m *machine) apply(commands []string) (results []string) {
	const maxAppendEntries = 64 // the library's default, which limits a batch
	m.bootstrap()
	var entries []*raft.Log
	for _, command := range commands {
		query := statemachine.IsLoggedQuery(m.spec, command)
		m.hasState = m.hasState || !query
		if !m.hasState {
			m.queries = append(m.queries, []byte(command))
		}
		entries = append(entries, m.at.advance(command, query)...)
	}
	from := 0
	for i, e := range entries {
		endsBatch := e.Type == raft.LogConfiguration && e.Index%2 == 0
		if endsBatch || i+1-from == maxAppendEntries || i+1 == len(entries) {
			results = append(results, m.deliver(entries[from:i+1])...)
			from = i + 1
		}
	}
	return results
}

func (m *machine) skip() {
	m.hasState = true // so that a snapshot can show the effect of a query on an empty FSM
	m.at.skip()
}

func (m *machine) peek(query string) {
	m.skip()
	e := m.at.entry(raft.LogCommand, []byte(query))
	e.Index -= m.at.sinceApplied
	m.deliver([]*raft.Log{e})
}

// deliver passes a batch to the FSM, and returns the results of its commands.
func (m *machine) deliver(batch []*raft.Log) (results []string) {
	if m.latest != nil && !m.latest.finished {
		defer m.persistIfBlocked()()
	}
	if batching, ok := m.fsm.(raft.BatchingFSM); ok {
		m.hasState = true
		responses := batching.ApplyBatch(slices.Clone(batch)) // the FSM may filter its slice in place
		if len(responses) != len(batch) {                     // the library panics too
			panic(fmt.Sprintf("ApplyBatch returned %d responses for a batch of %d; each entry needs one, also a "+
				"configuration", len(responses), len(batch)))
		}
		for i, e := range batch {
			if e.Type == raft.LogCommand {
				results = append(results, describe(responses[i]))
			}
		}
		return results
	}
	for _, e := range batch {
		if e.Type == raft.LogCommand {
			results = append(results, describe(m.fsm.Apply(e)))
		} else if store, ok := m.fsm.(raft.ConfigurationStore); ok {
			m.hasState = true
			store.StoreConfiguration(e.Index, raft.DecodeConfiguration(e.Data))
		}
	}
	return results
}
