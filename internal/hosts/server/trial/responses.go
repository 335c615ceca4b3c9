package trial

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/engine/workload"
	"raftsim/internal/hosts/server"
	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/hosts/serverfile"
	"raftsim/raft/kv"
)

// This file learns the keys that describe a client's responses, whether its requests were declared or guessed.

// Names returns the names of the nodes, which any response may mention.
func (d *Trial) Names() (names []string) {
	for _, p := range d.file.Layout.All(d.file.StartupNodes()) {
		names = append(names, p.Names()...)
	}
	return names
}

// Refusals returns descriptions that tell doubtful responses from the successes, and notes them in a profile. It also
// returns the doubtful exchanges that look like a success. The first successes of an operation show its varying parts.
func (d *Trial) Refusals(
	successes map[kv.Op][]*serverclient.Response, doubtful []*Exchange, found *server.Profile,
) (refusals []serverfile.Match, alike []*Exchange) {
	s := serverclient.Successes{
		Names: d.Names(), Others: slices.Concat(successes[kv.Put], successes[kv.Get], successes[kv.CAS]),
	}
	for _, e := range doubtful {
		own := successes[e.Request.Op]
		if e.Raw == nil || own == nil || serverfile.MatchesAny(refusals, e.Raw.Status, e.Raw.Body) {
			continue
		}
		s.Alike = own[:min(len(own), leaderWrites)]
		var items []string
		for _, refusal := range s.Distinguish(e.Raw) {
			refusals, items = append(refusals, refusal), append(items, refusal.String())
		}
		if items == nil {
			alike = append(alike, e)
		} else {
			found.Notef("%v, which is a refusal; assuming client: {unknown: [%s]}", e, strings.Join(items, ", "))
		}
	}
	return refusals, alike
}

func (e *Exchange) String() string {
	operation := string(serverclient.OperationOf(e.Request.Op))
	if e.leaderless {
		return fmt.Sprintf("before the first election, %v answers a %s with %v", e.node, operation, e.Raw)
	}
	if e.Request.Op == kv.Get {
		operation += " of a written key"
	}
	return fmt.Sprintf("%v answers a %s with %v", e.node, operation, e.Raw)
}

// failedRead returns the read at which the trial's client has got furthest, or nil. The node has just taken its writes,
// and for a missing key it has also served a read, so the response is no refusal.
func (u *Trial) failedRead() *Exchange {
	p := u.client.Problem
	isRead := p.Step == workload.ReadOfWrittenKey || p.Step == workload.ReadOfMissingKey
	for _, e := range slices.Backward(u.exchanges) {
		if isRead && e.node == p.Node && e.Request.Op == kv.Get && e.Raw != nil &&
			(e.Request.Key == missingKey) == (p.Step == workload.ReadOfMissingKey) {
			return e
		}
	}
	return nil
}

// WithMissing adds to a guess how a client would recognize the response to an operation on a missing key. It returns
// nil if the client needs no further key, or if the response has the value of another key, which is a bug.
func (d *Trial) WithMissing(
	guess *serverclient.Guess, name serverfile.OperationName, client *serverfile.Client, e *Exchange,
) *serverclient.Guess {
	understood := e.Accepted() && (e.Result.Value == "" || e.Result.Value == "0" && name == serverfile.OpCounter)
	if understood || e.Raw == nil || client.Redis != nil || serverclient.IsValue(e.Result.Value) {
		return nil
	}
	return guess.WithMissing(name, client, e.Reply, e.Request.Key, d.Names())
}

// missingKeys returns the keys that a read lacks to recognize a missing key, or "". e may be nil.
func (u *Trial) missingKeys(e *Exchange) string {
	client := &u.file.Client
	if e == nil || e.Request.Key != missingKey || client.Operations()[serverfile.OpRead].Read.Missing != nil {
		return ""
	}
	if guess := u.WithMissing(serverclient.DeclaredRead(client), serverfile.OpRead, client, e); guess != nil {
		return guess.JSON()
	}
	return ""
}

// learnRead adds the place of the value, or the response for a missing key, if the read fails for lack of that key.
func (u *Trial) learnRead() error {
	e, client := u.failedRead(), &u.file.Client
	// A follower may word its responses differently, and the leader's show a lost write.
	if e == nil || u.client.Done() || e.node != cmp.Or(u.stopwatch.leader, e.node) {
		return nil
	}
	// An error without a reason may be a crash of the handler, which can also happen to a key that exists.
	if keys := u.missingKeys(e); keys != "" && (e.Raw.OK() || e.Raw.SaysMissing()) {
		u.found.DoubtsRead, u.found.BareMissing = true, !e.Raw.SaysMissing()
		return u.cluster.Assume(keys, "the read of a missing key returns %v", e.Raw)
	}
	read := client.Operations()[serverfile.OpRead]
	if e.Request.Key == missingKey || read.Line != nil || read.Read.Value.Text != "" {
		return nil
	}
	value := u.cluster.Sent(workload.TrialValue)
	located := serverclient.DeclaredRead(client).Locate(serverfile.OpRead, e.Raw, e.Request.Key, value)
	if located == nil || e.Result.Value == workload.TrialValue {
		return nil
	}
	return u.cluster.Assume(located[0].JSON(), "a read returns %v", e.Raw)
}
