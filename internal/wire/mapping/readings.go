package mapping

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
)

// This file chooses the message of a body that does not name it, as with protobuf over HTTP. Raft's requests all begin
// with a term, a name and two numbers, so a body often fits several of them. The evidence, in order:
//
//  1. The URL, or wire.fields, names a kind of message.
//  2. One message fits all bodies that have been sent to the URL.
//  3. The first request of a new cluster asks for a vote. This holds only until a body contradicts it.
//
// A request that stays ambiguous has been missed, which ends the checks.

// route holds the evidence about a URL.
type route struct {
	// fitting lists the messages that fit all its bodies.
	fitting []string
	// missed is set once a body has not been decoded.
	missed bool
}

// Choose returns the index of the reading that a request to a URL has, or -1.
func (m *Mapper) Choose(url string, readings []record.Reading) int {
	if m.seen.builtIn() {
		return -1
	}
	kinds := make([]wire.Kind, len(readings))
	for i := range readings {
		kinds[i] = m.kindOfReading(&readings[i])
	}
	named := m.kindOfName(url)
	switch {
	case named != 0 && slices.Contains(kinds, named):
		return slices.Index(kinds, named)
	case named != 0:
		return slices.IndexFunc(kinds, func(k wire.Kind) bool { return k != 0 && related(named, k) })
	case forwards(url) || !slices.ContainsFunc(kinds, func(k wire.Kind) bool { return k != 0 }):
		return -1
	}
	return m.chooseByBodies(url, readings, kinds)
}

// kindOfReading returns the kind of request that a message's name or fields stand for, or 0.
func (m *Mapper) kindOfReading(r *record.Reading) wire.Kind {
	all, request := m.flatten(r.Body), &record.Record{Method: r.Message}
	if all.find(m.names[term], isInteger) == nil {
		return 0
	}
	label, named := m.label(request, all)
	return m.classify(request, m.within(all, named), label, named, nil)
}

func (m *Mapper) chooseByBodies(url string, readings []record.Reading, kinds []wire.Kind) int {
	r := m.routes[url]
	if r == nil && len(m.routes) == maxCached {
		return -1
	}
	var fitting []int
	rival := false
	for i, reading := range readings {
		// A message with a term that is no request, such as an entry, is not sent by itself.
		other := kinds[i] == 0 && m.flatten(reading.Body).find(m.names[term], isInteger) == nil
		if (kinds[i] != 0 || other) && (r == nil || slices.Contains(r.fitting, reading.Message)) {
			fitting, rival = append(fitting, i), rival || other
		}
	}
	if len(fitting) == 0 { // the URL takes several messages
		delete(m.routes, url)
		return m.chooseByBodies(url, readings, kinds)
	}
	if r == nil {
		r = &route{}
		m.routes[strings.Clone(url)] = r
	}
	r.fitting = nil
	for _, i := range fitting {
		r.fitting = append(r.fitting, readings[i].Message)
	}
	choice := slices.Index(r.fitting, m.options.Routes[url])
	if len(fitting) == 1 {
		choice = 0
	} else if choice < 0 && !rival && m.opensElection(url) {
		choice = slices.IndexFunc(fitting, func(i int) bool { return kinds[i] == wire.Vote })
	}
	if choice < 0 {
		r.missed = true
		if !rival { // otherwise it may not be Raft's at all
			m.noteMissed(url, "fits "+strings.Join(r.fitting, ", "))
		}
		return -1
	}
	if r.missed && kinds[fitting[choice]] != 0 {
		m.noteMissed(url, "has turned out to be "+r.fitting[choice]+" too late")
	}
	if notify := m.options.OnRoute; notify != nil {
		notify(url, r.fitting[choice])
	}
	return fitting[choice]
}

// opensElection reports whether a URL is the first to get a request in a fault-free run, and may take its votes.
func (m *Mapper) opensElection(url string) bool {
	if m.sample != nil && m.firstURL == "" && m.seen.protocol == "" && m.options.Fields[kindKeys[wire.Vote]] == "" {
		m.firstURL = url
	}
	return url == m.firstURL
}

// noteMissed records a request that was not decoded. A fault-free run goes on, because later bodies may decide.
func (m *Mapper) noteMissed(url, problem string) {
	err := fmt.Errorf("the body of a request to %s %s; name its kind, as in `wire: {fields: {%s: %q}}`",
		url, problem, m.likeliestKey(), path.Base(url))
	if m.sample == nil {
		m.failure = err
	} else if m.missed == nil {
		m.missed = err
	}
}

// likeliestKey returns the key of wire.fields for the first kind of request that has not been seen.
func (m *Mapper) likeliestKey() string {
	for _, kind := range []wire.Kind{wire.Vote, wire.Append} {
		if !m.seen.kinds[kind].seen {
			return kindKeys[kind]
		}
	}
	return kindKeys[wire.Snapshot]
}

// checkFirstURL notices a second URL for votes. The first, whose kind was a guess, then takes the pre-votes.
func (m *Mapper) checkFirstURL(r *record.Record, message *wire.Message) {
	if m.firstURL != "" && m.missed == nil && message.Kind == wire.Vote && r.Method != m.firstURL {
		m.missed = fmt.Errorf("both %s and %s seem to take vote requests; if the first takes pre-votes, add "+
			"`wire: {fields: {%s: %q}}`", m.firstURL, r.Method, kindKeys[wire.PreVote], path.Base(m.firstURL))
	}
}
