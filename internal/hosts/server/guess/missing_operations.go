package guess

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/internal/hosts/server"
	"raftsim/internal/hosts/server/trial"
	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/hosts/serverfile"
	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
)

// This file looks for the operations that a client lacks. A guess must have the right effect, and must not be weaker
// than the requests that the user has described: the server has made no claim about it.

// tryEach tries those of some guesses that are valid for a client. try receives the client with the guess.
func tryEach(
	base *server.Client, guesses []*serverclient.Guess, try func(*serverclient.Guess, *server.Client) outcome,
) {
	tryGuesses(slices.Collect(slices.Chunk(guesses, 1)), func(guess *serverclient.Guess) outcome {
		if s := extend(base, guess); s != nil {
			return try(guess, s)
		}
		return refused
	})
}

// outcomeOf is [disproved] for a port that is known to speak the protocol, where a closed connection is a quick
// refusal.
func outcomeOf(e *trial.Exchange) outcome {
	if e.Answered() && !e.Accepted() {
		return refused
	}
	return disproved(e.Reply)
}

// reject records that a guess has taken effect and then failed its test. That may be a bug of the server.
func (o *operationTrial) reject(name serverfile.OperationName, guess *serverclient.Guess, problem error) {
	if o.doubts[name] == "" && !errors.Is(problem, errUnavailable) {
		o.doubts[name] = rejection(fmt.Sprintf("%s as the %s", guess.Describe(name), name), problem.Error())
		if name == serverfile.OpRead {
			o.doubtfulRead = guess
		}
	}
}

func rejection(request, problem string) string {
	return fmt.Sprintf("client: not using %s: %s; to have that checked, add it to the server file", request, problem)
}

// errStopped is the problem of the guesses whose last test has ended the cluster.
var errStopped = errors.New("the cluster stopped working while it was tested")

// extend returns a client that also has the guesses, or nil if they are not valid for it.
func extend(s *server.Client, guesses ...*serverclient.Guess) *server.Client {
	var objects []string
	for _, guess := range guesses {
		objects = append(objects, guess.JSON())
	}
	extended, err := s.With(objects...)
	if err != nil {
		return nil
	}
	return extended
}

// findRead returns the first guess for a read or a counter whose response has a key's value, that recognizes a missing
// key, and that passes a test. fill gives the key a value, and returns it.
func (o *operationTrial) findRead(
	base *server.Client, name serverfile.OperationName, routes *serverclient.Routes, key string,
	fill func() (string, error), test func(*server.Client) error,
) (found *serverclient.Guess) {
	like, unset, value := kv.Get, "", ""
	if name == serverfile.OpCounter {
		like, unset = kv.Increment, "0"
	}
	guesses := serverclient.GuessOperation(name, base.Spec(), base.Schema(), routes)
	tryEach(base, guesses, func(guess *serverclient.Guess, s *server.Client) outcome {
		var err error
		if value == "" {
			value, err = fill()
		}
		if err != nil {
			return hopeless
		}
		e := o.call(s, o.writer, kv.Get, key)
		if e.Raw == nil {
			return outcomeOf(e)
		}
		for _, located := range guess.Locate(name, e.Raw, key, o.trial.Cluster().Sent(value)) {
			s = extend(base, located)
			if s == nil {
				continue
			}
			missing := o.call(s, o.writer, kv.Get, o.newKey(like))
			described := o.trial.WithMissing(located, name, s.Spec(), missing)
			// Only the read is tested against the refusals of other nodes, so only its response need not give a reason.
			if described != nil && (missing.Raw.SaysMissing() || missing.Raw.OK() && name == serverfile.OpRead) {
				located = described
			}
			s = extend(base, located)
			if s == nil {
				continue
			}
			err := o.expect(s, o.newKey(like), unset)
			if err == nil {
				err = test(s)
			}
			if err == nil {
				found = located
				return confirmed
			}
			o.reject(name, cmp.Or(described, located), err)
		}
		if e.Accepted() { // the request may have been a write
			value = ""
		}
		return outcomeOf(e)
	})
	return found
}

// guessOptional returns the guesses that describe an optional operation, or nil.
func (o *operationTrial) guessOptional(op kv.Op, routes *serverclient.Routes) (found []*serverclient.Guess) {
	key := ""
	guesses := serverclient.GuessOperation(serverclient.OperationOf(op), o.client.Spec(), o.client.Schema(), routes)
	tryEach(o.client, guesses, func(guess *serverclient.Guess, s *server.Client) outcome {
		if key == "" {
			key = o.newKey(op)
			if op != kv.Increment && !o.call(s, o.writer, kv.Put, key).Accepted() {
				return hopeless
			}
		}
		switch e := o.call(s, o.writer, op, key); {
		case !e.Answered():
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
	s := extend(o.client, guess)
	err := o.verify(s, op)
	if _, tookEffect := errors.AsType[afterEffect](err); tookEffect {
		o.reject(serverclient.OperationOf(op), guess, err)
	}
	if err == nil {
		if op == kv.Delete && s.Spec().Lines == nil { // a line client has one pattern for all operations
			if e := o.call(s, o.writer, op, key); e.Raw != nil && e.Raw.SaysMissing() {
				guess = cmp.Or(o.trial.WithMissing(guess, serverfile.OpDelete, s.Spec(), e), guess)
			}
		}
		return []*serverclient.Guess{guess}
	}
	// Three is less likely than one to be in a response by chance.
	if op != kv.Increment || !o.call(s, o.writer, op, key).Accepted() || !o.call(s, o.writer, op, key).Accepted() {
		return nil
	}
	o.trial.RunFor(o.trial.ReplicationTime())
	three := func() (string, error) { return "3", nil }
	test := func(s *server.Client) error { return o.verify(s, op) }
	if counter := o.findRead(s, serverfile.OpCounter, routes, key, three, test); counter != nil {
		return []*serverclient.Guess{guess, counter}
	}
	return nil
}

// isolatedAnswers is what a node without its peers has answered.
type isolatedAnswers struct {
	// follower is set unless messages have shown that the node leads.
	follower bool
	// accepted holds the operations that have succeeded.
	accepted map[serverfile.OperationName]bool
	// reads are of a key that holds a value. The second follows when the node's election timeout has passed, and
	// the third is in flight when the node hears from its peers again.
	reads []*trial.Exchange
}

// isolate cuts off a follower and then the leader, or every node in turn if messages do not show the leader, and sends
// it each operation. lingers asks for [isolatedAnswers.reads]. It returns nil if the cluster stops working.
func (o *operationTrial) isolate(lingers bool) (all []isolatedAnswers) {
	t := o.trial
	ids := append(o.followers(), o.writer)
	if leader := t.Leader(); leader != raftdef.None {
		ids = []raftdef.NodeID{leader%t.Size() + 1, raftdef.None}
	}
	for _, id := range ids {
		key := o.newKey(kv.Get)
		doomed := o.newKey(kv.Delete)
		if _, err := o.put(doomed); err != nil {
			return nil
		}
		if _, err := o.put(key); err != nil || !t.RunFor(t.ReplicationTime()) {
			return nil
		}
		id = cmp.Or(id, t.Leader())
		a := isolatedAnswers{follower: id != t.Leader(), accepted: map[serverfile.OperationName]bool{}}
		cut := t.World().Partition([][]raftdef.NodeID{{id}})
		names := []serverfile.OperationName{
			serverfile.OpRead, serverfile.OpCounter, serverfile.OpWrite, serverfile.OpDelete, serverfile.OpAppend,
			serverfile.OpIncrement,
		}
		started := []*trial.Exchange{
			o.start(o.client, id, kv.Get, key), o.start(o.client, id, kv.Get, o.newKey(kv.Increment)),
			o.start(o.client, id, kv.Put, o.newKey(kv.Put)), o.start(o.client, id, kv.Delete, doomed),
			o.start(o.client, id, kv.Append, o.newKey(kv.Append)), o.start(o.client, id, kv.Increment, o.newKey(kv.Increment)),
		}
		t.Within(max(trial.RequestTimeout, 2*t.Cluster().Profile().Timing.ElectionMax), func() bool {
			return !slices.ContainsFunc(started, func(e *trial.Exchange) bool { return !e.Answered() })
		})
		for i, e := range started {
			a.accepted[names[i]] = e.Status == kv.OK
		}
		if lingers && t.RunFor(2*t.Cluster().Profile().Timing.ElectionMax) {
			a.reads = []*trial.Exchange{started[0], o.call(o.client, id, kv.Get, key), o.start(o.client, id, kv.Get, key)}
			t.RunFor(time.Millisecond)
		}
		t.World().Undo(cut)
		// A deposed leader may answer only when the entries of its requests have been replaced.
		for range len(started) + len(a.reads) {
			if a.reads == nil || t.Within(t.ReplicationTime(), a.reads[2].Answered) {
				break
			}
			o.call(o.client, t.Leader(), kv.Put, server.ProbeKey)
		}
		all = append(all, a)
	}
	if t.World().Stopped() {
		return nil
	}
	return all
}

// revive starts a new cluster if a guess has ended this one, as an unknown command does in many state machines. It
// reports whether the cluster takes writes.
func (o *operationTrial) revive(found *server.Profile) bool {
	if _, err := o.put(server.ProbeKey); err == nil {
		return true
	}
	t, err := trial.New(o.ctx, o.desc, *found, trial.Options{})
	if err != nil {
		return false
	}
	o.trial.Close()
	o.trial, o.writer = t, raftdef.None
	if !t.AwaitService(operationsPhase) {
		return false
	}
	_, err = o.put(server.ProbeKey)
	return err == nil
}

// addOptionals looks for the optional operations that the client lacks, and adds them to the findings.
func (o *operationTrial) addOptionals(found *server.Profile, routes *serverclient.Routes) {
	guesses := map[kv.Op][]*serverclient.Guess{}
	for _, optional := range optionals() {
		if found.Operations&optional.have == 0 && o.revive(found) {
			guesses[optional.op] = o.guessOptional(optional.op, routes)
			o.client = extend(o.client, guesses[optional.op]...)
			doubt := o.doubts[serverclient.OperationOf(optional.op)]
			if optional.op == kv.Increment {
				doubt = cmp.Or(doubt, o.doubts[serverfile.OpCounter])
			}
			if guesses[optional.op] == nil && doubt != "" {
				found.Notef("%s", doubt)
			}
		}
	}
	if optionalOperations(o.client.Spec())&^found.Operations == 0 {
		return
	}
	var answers []isolatedAnswers
	if o.revive(found) {
		answers = o.isolate(false)
	}
	exceeds := func(guessed, own serverfile.OperationName) bool {
		return slices.ContainsFunc(answers, func(a isolatedAnswers) bool { return a.accepted[guessed] && !a.accepted[own] })
	}
	var used []string
	for _, optional := range optionals() {
		own, name := guesses[optional.op], serverclient.OperationOf(optional.op)
		if own == nil {
			continue
		}
		text := fmt.Sprintf("%s as the %s", own[0].Describe(name), name)
		if len(own) > 1 {
			text += ", read by " + own[1].Describe(serverfile.OpCounter)
		}
		if answers == nil {
			found.Notef("%s", rejection(text, errStopped.Error()))
			continue
		}
		if exceeds(name, serverfile.OpWrite) || len(own) > 1 && exceeds(serverfile.OpCounter, serverfile.OpRead) {
			found.Notef("%s", rejection(text, "a node answers without its peers"))
			continue
		}
		for _, guess := range own {
			found.ClientKeys = append(found.ClientKeys, guess.JSON())
		}
		used = append(used, text)
	}
	if used != nil {
		found.Notef("client: also using %s", strings.Join(used, "; "))
	}
}
