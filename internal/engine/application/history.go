package application

import (
	"fmt"
	"runtime/debug"
	"time"

	"raftsim/checker"
	"raftsim/internal/engine/observe"
	"raftsim/internal/failure"
	"raftsim/raft"
	"raftsim/raft/kv"
	"raftsim/sim"
)

// call is a command as its client saw it.
type call struct {
	client          sim.ClientID
	command, result string
	began, returned time.Duration
	answered        bool
	// position counts from 1 in [Run].log. It is 0 until the command is applied.
	position int
}

type request struct {
	session kv.SessionID
	seq     uint64
}

// Begin turns a client's request into the next command of the generator, and records the call.
func (r *Run) Begin(client sim.ClientID, q *kv.Request) {
	*q = kv.Request{Session: q.Session, Seq: q.Seq, Op: kv.Execute, Value: r.generate(client)}
	r.requests[request{q.Session, q.Seq}], r.latest[client] = len(r.calls), len(r.calls)
	r.calls = append(r.calls, call{client: client, command: q.Value, began: r.world.Now()})
}

// generate ends the run with an error if the generator fails.
func (r *Run) generate(client sim.ClientID) string {
	defer func() {
		if v := recover(); v != nil {
			r.watch.Found(observe.Finding{
				Kind: observe.Faulty, Detail: fmt.Sprintf("Generate panicked: %v", v), Stack: string(debug.Stack()),
				Event: uint64(r.world.Event()), At: r.world.Now(),
			})
		}
	}()
	var last *string
	if i, ok := r.latest[client]; ok && r.calls[i].answered {
		last = &r.calls[i].result
	}
	draw := func(n int) int { return int(r.world.HostDraw(client, "command", uint64(max(n, 0)))) }
	command, err := r.spec.Generate(int(client), len(r.calls)+1, last, draw)
	if err == nil && len(command) > kv.MaxValue {
		err = fmt.Errorf("it has %d bytes, and at most %d are allowed", len(command), kv.MaxValue)
	}
	if err != nil {
		r.watch.Fault("the command from Generate cannot be sent: " + err.Error())
	}
	return command
}

// Return records the result of a client's command in flight.
func (r *Run) Return(client sim.ClientID, result string) {
	c := &r.calls[r.latest[client]]
	c.result, c.returned, c.answered = result, r.world.Now(), true
}

// Placed records the request of an entry that the first node has just applied.
func (r *Run) Placed(index raft.Index, session kv.SessionID, seq uint64) {
	i, ok := r.requests[request{session, seq}]
	if last := len(r.log) - 1; ok && last >= 0 && r.log[last].index == index {
		r.calls[i].position, r.log[last].client = last+1, r.calls[i].client
	}
}

// Calls returns the number of commands that clients have sent, and how many of them were not answered.
func (r *Run) Calls() (all, unknown uint64) {
	for i := range r.calls {
		if !r.calls[i].answered {
			unknown++
		}
	}
	return uint64(len(r.calls)), unknown
}

// checkLog reports whether the model accepts the reference's results in log order. One client that sent these commands
// one after another would have seen the same results, so no other order can excuse them, and no search is needed.
func (r *Run) checkLog(budget int) bool {
	history := make([]checker.ModelOperation, len(r.log))
	for i, e := range r.log {
		history[i] = checker.ModelOperation{Client: uint64(e.client), Call: time.Duration(i), Return: time.Duration(i)}
		if !r.decode(&history[i], e.command, e.result) {
			return false
		}
	}
	out := checker.LinearizableModel(r.spec.Model, history, budget)
	if out.Verdict != checker.VerdictNotLinearizable {
		return r.decided(&out)
	}
	e := &r.log[out.Rejected]
	found := r.finding(failure.WrongResult, failure.Fields{
		Node: e.node, Index: e.index, Text: abridge(out.String()), Events: []uint64{e.event},
		OtherText: r.recent(append(out.Prefix, out.Rejected)),
	})
	found.Event, found.At = 0, e.at
	r.watch.Found(found)
	return false
}

// checkClients checks the results that the clients received. A command without an answer may have any place after its
// call. The log shows its result, or else that it has not taken effect.
func (r *Run) checkClients(budget int) {
	var history []checker.ModelOperation
	for _, c := range r.calls {
		if !c.answered && c.position == 0 {
			continue
		}
		if !c.answered {
			c.result = r.log[c.position-1].result
		}
		o := checker.ModelOperation{
			Client: uint64(c.client), Call: c.began, Return: c.returned, Unknown: !c.answered, Order: uint64(c.position),
		}
		if !r.decode(&o, c.command, c.result) {
			return
		}
		history = append(history, o)
	}
	r.decided(new(checker.LinearizableModel(r.spec.Model, history, budget)))
}

// decode fills in an operation's input and output, or ends the run with an error and returns false.
func (r *Run) decode(o *checker.ModelOperation, command, result string) bool {
	var err error
	o.Input, o.Output, err = r.spec.Decode(command, result)
	if err != nil {
		r.watch.Fault(fmt.Sprintf("cannot decode the command %q or its result %q: %v", command, result, err))
	}
	return err == nil
}

// decided reports whether a history is known to be linearizable, and otherwise fails the run.
func (r *Run) decided(out *checker.ModelOutcome) bool {
	found := r.finding(failure.NoValidOrder, failure.Fields{Text: abridge(out.String())})
	found.Event = 0
	switch {
	case out.Verdict == checker.VerdictLinearizable:
		return true
	case out.Err != nil:
		found = observe.Finding{Kind: observe.Faulty, Detail: out.String(), At: found.At}
	case out.Verdict == checker.VerdictInconclusive:
		found.Kind, found.Code = observe.Unsettled, failure.SearchTooLong.Code
	}
	r.watch.Found(found)
	return false
}
