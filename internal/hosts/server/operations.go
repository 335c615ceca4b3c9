package server

import (
	"cmp"
	"errors"
	"fmt"
	"strconv"

	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/model/capability"
	"raftsim/raft"
	"raftsim/raft/kv"
)

// optional is an operation that shows the bugs of a state machine, and that a client need not have.
type optional struct {
	op   kv.Op
	have capability.Capability
}

func optionals() []optional {
	return []optional{
		{kv.Delete, capability.Deletes}, {kv.Increment, capability.Increments}, {kv.Append, capability.Appends},
	}
}

func optionalOperations(c *serverfile.Client) (have capability.Capability) {
	for _, o := range optionals() {
		if c.Declares(serverclient.OperationOf(o.op)) > 0 {
			have |= o.have
		}
	}
	return have
}

// operationTrial tests the operations of a client by their effects. It is a trial of its own, because a guessed request
// may do anything to the cluster.
type operationTrial struct {
	trial *trial
	// server has the client, with the guesses that have passed their tests.
	server *server
	// writer is the node that last took a write.
	writer raft.NodeID
}

// errUnavailable ends a test for a reason that has nothing to do with its operation.
var errUnavailable = errors.New("the cluster does not serve reads and writes")

// declined is a request that the client has not taken for a success.
type declined struct{ *exchange }

func (d declined) Error() string { return fmt.Sprintf("a %v fails: %v", d.request.Op, d.Err) }

// startRequest starts a request at a node with the client of a server. port replaces the node's {port} unless it is 0.
func startRequest(t *trial, s *server, n *node, port int, q kv.Request) *exchange {
	q.Session, q.Seq = kv.SessionID(t.cluster.number()), 1
	e := &exchange{node: n.id, request: q, Reply: serverclient.Reply{Err: errNoResponse}}
	vars := n.main.vars()
	if port != 0 {
		vars["port"] = strconv.Itoa(port)
	}
	do := n.gateway.do
	if s != n.server {
		do = n.gateway.clientFor(s, vars).Do
	}
	t.world.At(t.world.Now(), func() { do(q, func(r serverclient.Reply) { e.Reply = r }) })
	return e
}

func (o *operationTrial) start(s *server, id raft.NodeID, op kv.Op, key string) *exchange {
	id = cmp.Or(id, o.trial.stopwatch.leader, 1) // there is no writer before the first write
	q := kv.Request{Op: op, Key: key}
	if op == kv.Put || op == kv.Append {
		q.Value = o.trial.newWrite().Value
	}
	return startRequest(o.trial, s, o.trial.cluster.nodes[id], 0, q)
}

func (o *operationTrial) call(s *server, id raft.NodeID, op kv.Op, key string) *exchange {
	e := o.start(s, id, op, key)
	o.trial.within(max(requestTimeout, o.trial.replicationTime()), e.answered)
	return e
}

// newKey returns a key that no request has named. It is a counter for an increment.
func (o *operationTrial) newKey(op kv.Op) string {
	const firstKey = 10 // beyond those of the trial's client
	number := strconv.FormatInt(firstKey+o.trial.cluster.number(), 10)
	if op == kv.Increment {
		return capability.CounterPrefix + number
	}
	return "k" + number
}

// put writes a new value at whichever node takes it.
func (o *operationTrial) put(key string) (value string, err error) {
	t := o.trial
	for end := t.world.Now() + measureLimit; t.world.Now() < end; {
		o.writer = cmp.Or(o.writer, t.stopwatch.leader, 1)
		e := o.call(o.server, o.writer, kv.Put, key)
		if e.accepted() {
			return e.request.Value, nil
		}
		if !t.runFor(startupPoll) {
			break
		}
		o.writer = o.writer%t.stopwatch.nodes + 1
	}
	return "", errUnavailable
}

// expect returns an error unless a key comes to hold a value. A read may lag behind a write.
func (o *operationTrial) expect(s *server, key, want string) error {
	holds := func(e *exchange) bool {
		return e.accepted() && (e.Result.Value == want || capability.IsCounter(key) && e.Result.Value == "" && want == "0")
	}
	e := o.call(s, o.writer, kv.Get, key)
	if !holds(e) && o.trial.runFor(o.trial.replicationTime()) {
		e = o.call(s, o.writer, kv.Get, key)
	}
	switch {
	case !e.accepted():
		return fmt.Errorf("the read of %s then fails: %w", key, e.Err)
	case !holds(e):
		return fmt.Errorf("%s then holds %.100q instead of %q", key, e.Result.Value, want)
	}
	return nil
}

// change sends an operation to a node, and verifies its effect on a key that holds a value. It returns the new value.
func (o *operationTrial) change(s *server, id raft.NodeID, op kv.Op, key, value string) (string, error) {
	e := o.call(s, id, op, key)
	switch {
	case !e.accepted():
		return value, declined{e}
	case op == kv.Delete:
		value = ""
	case op == kv.Append:
		value += e.request.Value
	default:
		count, err := strconv.Atoi(cmp.Or(value, "0"))
		if err != nil {
			return value, err
		}
		value = strconv.Itoa(count + 1)
	}
	if err := o.expect(s, key, value); err != nil {
		return value, fmt.Errorf("it succeeds at %v, but %w", id, err)
	}
	return value, nil
}

// verify returns an error unless an optional operation does what the history assumes, to its own key alone, at every
// node that accepts it.
func (o *operationTrial) verify(s *server, op kv.Op) error {
	key, bystander, value := o.newKey(op), o.newKey(kv.Put), ""
	untouched, err := o.put(bystander)
	if err != nil {
		return err
	}
	if op == kv.Increment {
		bystander, untouched = o.newKey(op), "0"
	}
	for i, id := range append([]raft.NodeID{o.writer, o.writer}, o.followers()...) {
		if op == kv.Delete || op == kv.Append && i == 1 {
			if value, err = o.put(key); err != nil {
				return err
			}
		}
		value, err = o.change(s, id, op, key, value)
		if refusal, ok := errors.AsType[declined](err); ok && id != o.writer {
			if !refusal.answered() { // it may still take effect
				key, value = o.newKey(op), ""
			}
		} else if err != nil {
			return err
		}
	}
	if err := o.expect(s, bystander, untouched); err != nil {
		return fmt.Errorf("it is sent for %s, but %w", key, err)
	}
	return nil
}

// followers returns the nodes other than the writer.
func (o *operationTrial) followers() (ids []raft.NodeID) {
	for id := raft.NodeID(1); id <= o.trial.stopwatch.nodes; id++ {
		if id != o.writer {
			ids = append(ids, id)
		}
	}
	return ids
}

// verifyDeclared returns an error if an optional operation of the server file does not work. A mistake in it would
// otherwise look like a violation.
func (o *operationTrial) verifyDeclared() error {
	for _, optional := range optionals() {
		line := o.server.file.Client.Declares(serverclient.OperationOf(optional.op))
		if line == 0 {
			continue
		}
		err := o.verify(o.server, optional.op)
		if f := o.trial.world.Failure(); f != nil {
			output, cause := explainFailure(f)
			err = fmt.Errorf("%w%s", cause, output)
		}
		if err != nil && !errors.Is(err, errUnavailable) {
			return o.trial.broken(fmt.Errorf("the client's %v (line %d) does not work: %w", optional.op, line, err))
		}
	}
	return nil
}
