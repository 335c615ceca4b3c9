package server

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/hosts/serverfile"
	"raftsim/raft"
	"raftsim/raft/kv"
)

// This file looks for the operations that a client lacks. A guess must have the right effect, and must not be weaker
// than the requests that the user has described: the server has made no claim about it.

// tryEach tries those of some guesses that are valid for a server's client. try receives the server with the guess.
func tryEach(base *server, guesses []*serverclient.Guess, try func(*serverclient.Guess, *server) outcome) {
	tryGuesses(slices.Collect(slices.Chunk(guesses, 1)), func(guess *serverclient.Guess) outcome {
		if s := extend(base, guess); s != nil {
			return try(guess, s)
		}
		return refused
	})
}

// outcome is [disproved] for a port that is known to speak the protocol, where a closed connection is a quick refusal.
func (e *exchange) outcome() outcome {
	if e.answered() && !e.accepted() {
		return refused
	}
	return disproved(e.Reply)
}

// extend returns a server whose client also has the guesses, or nil if they are not valid for it.
func extend(s *server, guesses ...*serverclient.Guess) *server {
	extended := *s
	for _, guess := range guesses {
		if extended.addClientKeys(guess.JSON()) != nil {
			return nil
		}
	}
	return &extended
}

// guessRead returns a request that returns the value of a key, and nothing for a missing key. It may return nil.
func (o *operationTrial) guessRead(routes *serverclient.Routes) *serverclient.Guess {
	key, value := o.newKey(kv.Get), ""
	fill := func() (string, error) {
		value, err := o.put(key)
		o.trial.runFor(o.trial.replicationTime())
		return value, err
	}
	return o.findRead(o.server, serverfile.OpRead, routes, key, fill, func(s *server) (err error) {
		for _, key := range []string{o.newKey(kv.Get), key} {
			if value, err = o.put(key); err != nil {
				return err
			}
			if err := o.expect(s, key, value); err != nil {
				return err
			}
		}
		o.trial.runFor(o.trial.replicationTime())
		for _, id := range o.followers() {
			if e := o.call(s, id, kv.Get, key); e.accepted() && e.Result.Value != value {
				return declined{e} // a refusal that looks like a value, or like a missing key
			}
		}
		return nil
	})
}

// findRead returns the first guess for a read or a counter whose response has a key's value, that recognizes a missing
// key, and that passes a test. fill gives the key a value, and returns it.
func (o *operationTrial) findRead(
	base *server, name serverfile.OperationName, routes *serverclient.Routes, key string,
	fill func() (string, error), test func(*server) error,
) (found *serverclient.Guess) {
	like, unset, value := kv.Get, "", ""
	if name == serverfile.OpCounter {
		like, unset = kv.Increment, "0"
	}
	guesses := serverclient.GuessOperation(name, &base.file.Client, base.schema, routes)
	tryEach(base, guesses, func(guess *serverclient.Guess, s *server) outcome {
		var err error
		if value == "" {
			value, err = fill()
		}
		if err != nil {
			return hopeless
		}
		e := o.call(s, o.writer, kv.Get, key)
		if e.Raw == nil {
			return e.outcome()
		}
		for _, located := range guess.Locate(name, e.Raw, key, value) {
			s = extend(base, located)
			if s == nil {
				continue
			}
			if e := o.call(s, o.writer, kv.Get, o.newKey(like)); e.Raw != nil && located.WithMissing(name, e.Raw) != nil {
				located = located.WithMissing(name, e.Raw)
				s = extend(base, located)
			}
			if s != nil && o.expect(s, o.newKey(like), unset) == nil && test(s) == nil {
				found = located
				return confirmed
			}
		}
		if e.accepted() { // the request may have been a write
			value = ""
		}
		return e.outcome()
	})
	return found
}

// guessOptional returns the guesses that describe an optional operation, or nil.
func (o *operationTrial) guessOptional(op kv.Op, routes *serverclient.Routes) (found []*serverclient.Guess) {
	key := ""
	guesses := serverclient.GuessOperation(serverclient.OperationOf(op), &o.server.file.Client, o.server.schema, routes)
	tryEach(o.server, guesses, func(guess *serverclient.Guess, s *server) outcome {
		if key == "" {
			key = o.newKey(op)
			if op != kv.Increment && !o.call(s, o.writer, kv.Put, key).accepted() {
				return hopeless
			}
		}
		switch e := o.call(s, o.writer, op, key); {
		case !e.answered():
			return unanswered
		case e.Status != kv.OK:
			return refused
		}
		found = o.complete(guess, op, key, routes)
		if found != nil {
			return confirmed
		}
		key = ""
		return wrongEffect
	})
	return found
}

// complete tests a request that has just succeeded for a key. It adds the description of a missing key for a delete,
// and a request that reads the counter if the client's read does not.
func (o *operationTrial) complete(
	guess *serverclient.Guess, op kv.Op, key string, routes *serverclient.Routes,
) []*serverclient.Guess {
	s := extend(o.server, guess)
	if o.verify(s, op) == nil {
		if op == kv.Delete && s.file.Client.Lines == nil { // a line client has one pattern for all operations
			if e := o.call(s, o.writer, op, key); !e.accepted() && e.Raw != nil {
				guess = cmp.Or(guess.WithMissing(serverfile.OpDelete, e.Raw), guess)
			}
		}
		return []*serverclient.Guess{guess}
	}
	// Three is less likely than one to be in a response by chance.
	if op != kv.Increment || !o.call(s, o.writer, op, key).accepted() || !o.call(s, o.writer, op, key).accepted() {
		return nil
	}
	o.trial.runFor(o.trial.replicationTime())
	three := func() (string, error) { return "3", nil }
	test := func(s *server) error { return o.verify(s, op) }
	if counter := o.findRead(s, serverfile.OpCounter, routes, key, three, test); counter != nil {
		return []*serverclient.Guess{guess, counter}
	}
	return nil
}

// isolatedAnswers is what a node without its peers has answered.
type isolatedAnswers struct {
	// follower is set unless messages have shown that the node leads.
	follower bool
	// accepted holds the operations that have succeeded, and wrongRead is set if the read has returned another value.
	accepted  map[serverfile.OperationName]bool
	wrongRead bool
}

// isolate cuts off a follower and then the leader, or every node in turn if messages do not show the leader, and sends
// it each operation. It returns nil if the cluster stops working.
func (o *operationTrial) isolate() (all []isolatedAnswers) {
	t := o.trial
	ids := append(o.followers(), o.writer)
	if leader := t.stopwatch.leader; leader != raft.None {
		ids = []raft.NodeID{leader%t.stopwatch.nodes + 1, raft.None}
	}
	for _, id := range ids {
		key := o.newKey(kv.Get)
		doomed := o.newKey(kv.Delete)
		if _, err := o.put(doomed); err != nil {
			return nil
		}
		value, err := o.put(key)
		if err != nil || !t.runFor(t.replicationTime()) {
			return nil
		}
		id = cmp.Or(id, t.stopwatch.leader)
		a := isolatedAnswers{follower: id != t.stopwatch.leader, accepted: map[serverfile.OperationName]bool{}}
		cut := t.world.Partition([][]raft.NodeID{{id}})
		names := []serverfile.OperationName{
			serverfile.OpRead, serverfile.OpCounter, serverfile.OpWrite, serverfile.OpDelete, serverfile.OpAppend,
			serverfile.OpIncrement,
		}
		started := []*exchange{
			o.start(o.server, id, kv.Get, key), o.start(o.server, id, kv.Get, o.newKey(kv.Increment)),
			o.start(o.server, id, kv.Put, o.newKey(kv.Put)), o.start(o.server, id, kv.Delete, doomed),
			o.start(o.server, id, kv.Append, o.newKey(kv.Append)), o.start(o.server, id, kv.Increment, o.newKey(kv.Increment)),
		}
		t.within(max(requestTimeout, 2*t.found.Timing.ElectionMax), func() bool {
			return !slices.ContainsFunc(started, func(e *exchange) bool { return !e.answered() })
		})
		for i, e := range started {
			a.accepted[names[i]] = e.Status == kv.OK
		}
		a.wrongRead = a.accepted[serverfile.OpRead] && started[0].Result.Value != value
		t.world.Undo(cut)
		all = append(all, a)
	}
	if t.world.Stopped() {
		return nil
	}
	return all
}

// addRead looks for the read of a client that only writes, and reports whether it has added one to the findings.
func (o *operationTrial) addRead(found *findings, routes *serverclient.Routes) bool {
	base, guess := o.server, o.guessRead(routes)
	var write *serverclient.Guess
	if guess == nil {
		tryEach(base, serverclient.Respell(&base.file.Client), func(other *serverclient.Guess, s *server) outcome {
			// A write that the server refuses would look like a cluster that is down.
			e := o.call(s, o.writer, kv.Put, probeKey)
			if e.accepted() {
				o.server, write = s, other
				guess = o.guessRead(routes)
			}
			if guess != nil {
				return confirmed
			}
			return e.outcome()
		})
	}
	var answers []isolatedAnswers
	if guess != nil {
		o.server = extend(o.server, guess)
		answers = o.isolate()
	}
	if answers == nil || slices.ContainsFunc(answers, func(a isolatedAnswers) bool { return a.wrongRead }) {
		found.notef("no request was found that reads a key; to check reads too, describe one under client")
		return false
	}
	if write != nil {
		found.ClientKeys = append(found.ClientKeys, write.JSON())
		found.notef("client: the write takes effect only in another form: %s", write.JSON())
	}
	found.ClientKeys = append(found.ClientKeys, guess.JSON())
	if slices.ContainsFunc(answers, func(a isolatedAnswers) bool { return a.follower && a.accepted[serverfile.OpRead] }) {
		found.ClientKeys = append(found.ClientKeys, `{"reads": "stale"}`)
		found.notef("client: %s reads a key; a node answers it without its peers, so reads may be stale",
			guess.Describe(serverfile.OpRead))
	} else {
		found.notef("client: %s reads a key", guess.Describe(serverfile.OpRead))
	}
	return true
}

// revive starts a new cluster if a guess has ended this one, as an unknown command does in many state machines. It
// reports whether the cluster takes writes.
func (o *operationTrial) revive(found *findings) bool {
	if _, err := o.put(probeKey); err == nil {
		return true
	}
	t, err := newTrial(o.trial.ctx, o.server.desc, *found, false)
	if err != nil {
		return false
	}
	phase := o.trial.phase
	o.trial.close()
	o.trial, o.writer = t, raft.None
	if !restart(t, phase) {
		return false
	}
	_, err = o.put(probeKey)
	return err == nil
}

// addOptionals looks for the optional operations that the client lacks, and adds them to the findings.
func (o *operationTrial) addOptionals(found *findings, routes *serverclient.Routes) {
	guesses := map[kv.Op][]*serverclient.Guess{}
	for _, optional := range optionals() {
		if found.Operations&optional.have == 0 && o.revive(found) {
			guesses[optional.op] = o.guessOptional(optional.op, routes)
			o.server = extend(o.server, guesses[optional.op]...)
		}
	}
	if optionalOperations(&o.server.file.Client)&^found.Operations == 0 || !o.revive(found) {
		return
	}
	answers := o.isolate()
	exceeds := func(guessed, own serverfile.OperationName) bool {
		return slices.ContainsFunc(answers, func(a isolatedAnswers) bool { return a.accepted[guessed] && !a.accepted[own] })
	}
	var used []string
	for _, optional := range optionals() {
		own, name := guesses[optional.op], serverclient.OperationOf(optional.op)
		if own == nil || answers == nil {
			continue
		}
		text := fmt.Sprintf("%s as the %s", own[0].Describe(name), name)
		if len(own) > 1 {
			text += ", read by " + own[1].Describe(serverfile.OpCounter)
		}
		if exceeds(name, serverfile.OpWrite) || len(own) > 1 && exceeds(serverfile.OpCounter, serverfile.OpRead) {
			found.notef("client: not using %s: a node answers without its peers; to have that checked, add it under client",
				text)
			continue
		}
		for _, guess := range own {
			found.ClientKeys = append(found.ClientKeys, guess.JSON())
		}
		used = append(used, text)
	}
	if used != nil {
		found.notef("client: also using %s", strings.Join(used, "; "))
	}
}
