package guess

import (
	"cmp"
	"fmt"
	"slices"

	"raftsim/internal/hosts/server"
	"raftsim/internal/hosts/server/trial"
	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/hosts/serverfile"
	"raftsim/raft/kv"
)

// This file finds a client's read, and learns what its responses mean at nodes that cannot serve it. A refusal that is
// taken for a missing key is a false alarm, and a stale read that is taken for a refusal is a false pass.

const staleReads = `{"reads": "stale"}`

// readRemedy returns the step that gives a client its read, with the likeliest request, or "" if there is none.
func (o *operationTrial) readRemedy() string {
	guesses := serverclient.GuessOperation(serverfile.OpRead, o.client.Spec(), o.client.Schema(), &serverclient.Routes{})
	read := cmp.Or(o.doubtfulRead, cmp.Or(guesses...))
	if read == nil || extend(o.client, read) == nil {
		return ""
	}
	return "adapt this guess at a read, and add it to the server file:\nclient: " + read.JSON()
}

// guessRead returns a request that returns the value of a key, and nothing for a missing key. It may return nil.
func (o *operationTrial) guessRead(routes *serverclient.Routes) *serverclient.Guess {
	key := o.newKey(kv.Get)
	fill := func() (string, error) {
		value, err := o.put(key)
		o.trial.RunFor(o.trial.ReplicationTime())
		return value, err
	}
	return o.findRead(o.client, serverfile.OpRead, routes, key, fill, func(s *server.Client) error {
		for _, key := range []string{o.newKey(kv.Get), key} {
			value, err := o.put(key)
			if err := cmp.Or(err, o.expect(s, key, value)); err != nil {
				return err
			}
		}
		return nil
	})
}

// addRead looks for the read of a client that only writes, and adds it to the client and to the findings.
func (o *operationTrial) addRead(found *server.Profile, routes *serverclient.Routes) {
	base, guess, with := o.client, o.guessRead(routes), *found
	if guess == nil && base.Spec().Guess != nil { // a write that the user has described stays as it is
		tryEach(base, serverclient.Respell(base.Spec()), func(write *serverclient.Guess, s *server.Client) outcome {
			// A write that the server refuses would look like a cluster that is down.
			e := o.call(s, o.writer, kv.Put, server.ProbeKey)
			if e.Accepted() {
				o.client = s
				guess = o.guessRead(routes)
			}
			if guess == nil {
				return outcomeOf(e)
			}
			with.Assume(write.JSON(), "the write takes effect only in another form")
			return confirmed
		})
	}
	if guess != nil {
		o.client, with.ClientKeys = extend(o.client, guess), append(slices.Clip(with.ClientKeys), guess.JSON())
		text := guess.Describe(serverfile.OpRead) + " reads a key"
		if missing := o.client.Spec().Operations()[serverfile.OpRead].Read.Missing; missing != nil {
			text += ", with missing: " + missing.String()
		}
		with.Notef("client: %s", text)
		err := o.learnRead(&with, true)
		if err == nil {
			*found = with
			return
		}
		delete(o.doubts, serverfile.OpRead)
		o.reject(serverfile.OpRead, guess, err)
	}
	o.client = base
	found.ReadRemedy = o.readRemedy()
	if doubt := o.doubts[serverfile.OpRead]; doubt != "" {
		found.Notef("%s:\n    client: %s", doubt, o.doubtfulRead.JSON())
	} else {
		found.Notef("no request was found that reads a key; to check reads too, describe one under client")
	}
}

// readSamples holds the responses to reads of written keys.
type readSamples struct {
	// successes also holds the response to a write, and those for a missing key at the nodes that serve reads.
	successes map[kv.Op][]*serverclient.Response
	// doubtful holds the reads that the client has accepted, although they have returned no value.
	doubtful []*trial.Exchange
	// unclear is an error with which a node that serves reads has answered one of a missing key, or nil.
	unclear *serverclient.Response
	// local is set if a follower has returned a value without its peers, and anyNode if a node that did not lead has
	// returned one at all.
	local, anyNode bool
}

// sampleReads reads at every node, and then at isolated ones. It returns nil if the cluster stops working.
func (o *operationTrial) sampleReads() *readSamples {
	s, key := &readSamples{successes: map[kv.Op][]*serverclient.Response{}}, o.newKey(kv.Get)
	add := func(e *trial.Exchange, isSuccess bool) (served bool) {
		served = e.Accepted() && e.Raw != nil && (isSuccess || serverclient.IsValue(e.Result.Value))
		if served {
			s.successes[e.Request.Op] = append(s.successes[e.Request.Op], e.Raw)
		} else if e.Accepted() {
			s.doubtful = append(s.doubtful, e)
		}
		return served
	}
	if _, err := o.put(key); err != nil {
		return nil
	}
	add(o.call(o.client, o.writer, kv.Put, server.ProbeKey), true)
	o.trial.RunFor(2 * o.trial.ReplicationTime()) // a follower that serves reads has the value by now
	for range probeRepeats {
		add(o.call(o.client, o.writer, kv.Get, key), false)
	}
	for _, id := range append(o.followers(), o.writer) {
		if add(o.call(o.client, id, kv.Get, key), false) {
			if e := o.call(o.client, id, kv.Get, o.newKey(kv.Get)); !add(e, true) && e.Raw != nil {
				s.unclear = e.Raw
			}
			s.anyNode = s.anyNode || id != o.writer
		}
	}
	answers := o.isolate(true)
	for _, a := range answers {
		for i, e := range a.reads {
			served := add(e, false) && a.follower
			s.local = s.local || served && i == 0 && a.accepted[serverfile.OpRead] // it has not waited for its peers
			s.anyNode = s.anyNode || served
		}
	}
	if answers == nil {
		return nil
	}
	return s
}

// learnRead adds the refusals of the read to the findings. The user has made no claim about a guessed read, so it also
// learns whether that is fresh. It returns an error if the responses cannot be interpreted.
func (o *operationTrial) learnRead(found *server.Profile, guessed bool) error {
	s := o.sampleReads()
	if s == nil {
		return errStopped
	}
	// A node that has never known a leader may leave out the hint that marks other refusals.
	if !s.anyNode && found.Protocol != nil && !found.Joins.Grows() {
		t, err := trial.New(o.ctx, o.desc, *found, trial.Options{})
		if err != nil {
			return err
		}
		defer t.Close()
		if e := t.EarlyRead(); e != nil {
			s.doubtful = append(s.doubtful, e)
		}
	}
	// A read may be refused like a write, in a state that the samples lack.
	refusals := slices.DeleteFunc(slices.Clone(found.Learned.Refusals), func(m serverfile.Match) bool {
		matches := func(r *serverclient.Response) bool { return m.Matches(r.Status, r.Body) }
		return slices.ContainsFunc(s.successes[kv.Get], matches)
	})
	own, alike := o.trial.Refusals(s.successes, s.doubtful, found)
	found.Learned.ReadRefusals = append(refusals, own...)
	o.trial.Cluster().Profile().Learned = found.Learned
	if i := slices.IndexFunc(alike, func(e *trial.Exchange) bool { return e.Result.Value != "" }); i >= 0 {
		return fmt.Errorf("%v, which is neither a value nor a refusal", alike[i])
	}
	if s.unclear != nil {
		found.Notef("a node reports a missing key with %v, which cannot be told from a refusal, so those reads are not "+
			"checked", s.unclear)
	}
	open := o.client.Spec().Reads.Line == 0
	switch {
	case alike != nil && open && (guessed || found.BareMissing):
		found.Assume(staleReads, "%v, which cannot be told from a missing key", alike[0])
	case alike != nil:
		found.Notef("%v, which cannot be told from a missing key, so it counts as one", alike[0])
	case s.local && open && guessed:
		found.Assume(staleReads, "a follower answers a read without its peers, so reads may be stale")
		found.Notef("if the leader's reads are fresh, add `client: {reads: leader}` to check them")
	}
	return nil
}
