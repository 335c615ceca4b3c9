package application

import (
	"cmp"
	"fmt"
	"runtime/debug"
	"strconv"
	"strings"
	"time"

	"raftsim/internal/engine/observe"
	"raftsim/internal/model/statemachine"
	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// client is the state of one client, for one run.
type client struct {
	generate statemachine.Generator
	// latest is the index of its latest call, and generated that of the latest from its generator, or -1.
	latest, generated int
}

// call is a command or a query as its client saw it.
type call struct {
	client          sim.ClientID
	command, result string
	began, returned time.Duration
	query, answered bool
	// position counts from 1 in [Run].log, and is 0 until a command is applied. The check of a query gives it
	// that of the latest command that its answer reflects.
	position int
}

type request struct {
	session kv.SessionID
	seq     uint64
}

// A query travels as a read of the store, whose key is this prefix and the index of the call.
const queryPrefix = "query-"

// IsQuery reports whether a request stands for a query.
func IsQuery(q *kv.Request) bool { return q.Op == kv.Get && strings.HasPrefix(q.Key, queryPrefix) }

func (r *Run) queryOf(key string) *call {
	number, ok := strings.CutPrefix(key, queryPrefix)
	if !ok {
		return nil
	}
	if i, err := strconv.Atoi(number); err == nil && i >= 0 && i < len(r.calls) {
		return &r.calls[i]
	}
	return nil
}

func (r *Run) client(id sim.ClientID) *client {
	if r.clients[id] == nil {
		r.clients[id] = &client{generated: -1}
	}
	return r.clients[id]
}

// Begin turns a client's request into the next command or query of its generator, and records the call. A request
// that is already a command stays one, because its sender is testing the log.
func (r *Run) Begin(id sim.ClientID, q *kv.Request) {
	command, query := r.generate(id)
	query = query && !statemachine.QueriesLogged(r.spec)
	r.client(id).generated = len(r.calls)
	if query {
		r.queries = append(r.queries, len(r.calls))
	}
	r.send(id, q, command, query && q.Op != kv.Execute)
}

// BeginRead turns a client's read into one of the latest queries, if there is any. The generator is not involved,
// because it might return a command.
func (r *Run) BeginRead(id sim.ClientID, q *kv.Request) {
	const latest = 16
	if n := len(r.queries); n > 0 {
		back := int(r.world.HostDraw(id, "query", uint64(min(n, latest))))
		r.send(id, q, r.calls[r.queries[n-1-back]].command, true)
	}
}

func (r *Run) send(id sim.ClientID, q *kv.Request, command string, query bool) {
	i := len(r.calls)
	*q = kv.Request{Session: q.Session, Seq: q.Seq}
	if query {
		q.Op, q.Key = kv.Get, queryPrefix+strconv.Itoa(i)
	} else {
		q.Op, q.Value = kv.Execute, command
		r.requests[request{q.Session, q.Seq}] = i
	}
	r.client(id).latest = i
	r.calls = append(r.calls, call{client: id, command: command, query: query, began: r.world.Now()})
}

// generate ends the run with an error if the generator fails.
func (r *Run) generate(id sim.ClientID) (command string, query bool) {
	defer func() {
		if v := recover(); v != nil {
			r.report(observe.Finding{
				Kind: observe.Faulty, Stack: string(debug.Stack()), Event: uint64(r.world.Event()),
				Detail: fmt.Sprintf("%s panicked: %v", cmp.Or(r.tester.Interrupted().Method, "ReadOnly"), v),
			})
		}
	}()
	c := r.client(id)
	if c.generate == nil {
		c.generate = r.spec.NewClient()
	}
	r.serial++
	turn := statemachine.Turn{Client: int(id), Serial: r.serial, Now: r.world.Now()}
	turn.Draw = func(n int) int { return int(r.world.HostDraw(id, "command", uint64(max(n, 0)))) }
	if c.generated >= 0 && r.calls[c.generated].answered {
		turn.Last = &r.calls[c.generated].result
	}
	command, err := c.generate(turn)
	if err == nil && len(command) > kv.MaxValue {
		err = fmt.Errorf("it has %d bytes, and at most %d are allowed", len(command), kv.MaxValue)
	}
	if err != nil {
		r.watch.Fault("the command from Generate cannot be sent: " + err.Error())
		return "", false
	}
	return command, r.spec.ReadOnly != nil && r.spec.ReadOnly(command)
}

// Return records the result of a client's call in flight.
func (r *Run) Return(id sim.ClientID, result string) {
	c := &r.calls[r.client(id).latest]
	c.result, c.returned, c.answered = result, r.world.Now(), true
}

// Placed records the request of an entry that the first node has just applied.
func (r *Run) Placed(index raftdef.Index, session kv.SessionID, seq uint64) {
	i, ok := r.requests[request{session, seq}]
	if last := len(r.log) - 1; ok && last >= 0 && r.log[last].index == index {
		r.calls[i].position, r.log[last].client = last+1, r.calls[i].client
	}
}

// Calls returns the number of commands and queries that clients have sent, and how many of them were not answered.
func (r *Run) Calls() (all, unknown uint64) {
	for i := range r.calls {
		if !r.calls[i].answered {
			unknown++
		}
	}
	return uint64(len(r.calls)), unknown
}

// Executed returns the number of commands in the log, and that of the queries that were answered.
func (r *Run) Executed() (commands, queries uint64) {
	for i := range r.calls {
		if r.calls[i].query && r.calls[i].answered {
			queries++
		}
	}
	for i := range r.log {
		if statemachine.IsLoggedQuery(r.spec, r.log[i].command) {
			queries++
		} else {
			commands++
		}
	}
	return commands, queries
}
