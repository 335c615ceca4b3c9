package narrative

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"strings"
	"time"

	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/words"
	"raftsim/internal/util/accident"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// This file finds RPCs that fail or go unanswered again and again, in the decoded messages.

// route is the election requests, or else the leader's requests, from one node to another.
type route struct {
	from, to raftdef.NodeID
	election bool
}

func routeOf(t *recording.Transmission) route {
	r := route{from: t.From, to: t.To, election: t.Kind <= wire.PreVoteReply}
	if t.Kind.IsReply() {
		r.from, r.to = r.to, r.from
	}
	return r
}

// streak is a series of like transmissions that nothing has interrupted.
type streak struct {
	count       int
	first, last *recording.Transmission
}

func (s *streak) add(t *recording.Transmission) {
	if s.count++; s.first == nil {
		s.first = t
	}
	s.last = t
}

// calls holds the latest outcomes on a route.
type calls struct {
	route
	// latest is the last request that was sent, and open is set if no reply or error has followed it.
	latest *recording.Transmission
	open   bool
	// errors counts RPC errors since the last reply, and ignored the requests delivered since the last of either.
	errors, ignored streak
}

// callsUpTo returns the state of each route at an event, in the order of their first use.
func (q query) callsUpTo(at int) []*calls {
	var all []*calls
	byRoute, replies := map[route]*calls{}, map[bool]bool{}
	for i := range q.trafficUpTo(at) {
		t := &q.Traffic[i]
		if t.Kind == wire.TimeoutNow {
			continue
		}
		c := byRoute[routeOf(t)]
		if c == nil {
			c = &calls{route: routeOf(t)}
			byRoute[c.route], all = c, append(all, c)
		}
		c.note(t)
		replies[c.election] = replies[c.election] || t.Kind.IsReply()
	}
	for _, c := range all {
		if !replies[c.election] { // the server's replies may not be decoded
			c.open, c.ignored = false, streak{}
		}
	}
	return all
}

func (c *calls) note(t *recording.Transmission) {
	switch {
	case !t.Kind.IsReply() && t.Delivered:
		c.ignored.add(t)
	case !t.Kind.IsReply():
		c.latest, c.open = t, true
	case t.Delivered:
	case t.Error != "":
		c.open, c.ignored = false, streak{}
		c.errors.add(t)
	default:
		c.open, c.ignored, c.errors = false, streak{}, streak{}
	}
}

// few is a number of messages that get lost or are refused in any run.
const few = 8

// persists reports whether a streak is long, and is still going on at an event.
func persists(q query, s streak, at int) bool {
	return s.count > few && q.Events[at].At-s.last.At <= s.last.At-s.first.At
}

// failing describes a route whose requests keep getting errors or no reply, or returns "".
func failing(q query, c *calls, at int) string {
	receiver := q.Nodes[c.to-1].At(at)
	switch e, i := c.errors, c.ignored; {
	case persists(q, e, at):
		return fmt.Sprintf("%v has answered %d %v calls from %v since %s with an error, most recently %q",
			c.to, e.count, e.last.Kind-1, c.from, words.Duration(e.first.At), e.last.Error)
	case persists(q, i, at) && receiver.Runs():
		return fmt.Sprintf("%v has answered none of the %d %v calls from %v that reached it since %s%s",
			c.to, i.count, i.last.Kind, c.from, words.Duration(i.first.At), survivedPanic(q, c.to, i.first.Event, at))
	}
	return ""
}

// claimFailing is [failing] for a cause.
func (f *finder) claimFailing(c *calls, at int) string {
	text := failing(f.query, c, at)
	if persists(f.query, c.errors, at) {
		f.claim(atLeast{c.errors.count, messages{from: c.to, to: c.from, says: rpcError}})
	} else if text != "" {
		f.claim(noReplyTo(c.ignored.last))
	}
	return text
}

// noReplyTo returns the fact that no reply has followed a request.
func noReplyTo(request *recording.Transmission) fact {
	return noneAfter{request, messages{kinds: []wire.Kind{request.Kind + 1}, from: request.To, to: request.From}}
}

// goFrame matches the position in a line of a Go stack trace.
var goFrame = regexp.MustCompile(`^\s*(\S+\.go:\d+)`)

// survivedPanic returns a clause about the first panic that a node logged between two events without exiting, or "".
// Such a panic often leaves a lock held.
func survivedPanic(q query, id raftdef.NodeID, from, at int) string {
	clause, unwound := "", false
	for _, l := range q.Output {
		if l.Node != id || l.Event < from || l.Event > at {
			continue
		}
		frame := goFrame.FindStringSubmatch(l.Text)
		switch value, aborts := accident.ThreadAbort(l.Text); {
		case aborts && clause != "":
			return clause
		case aborts:
			clause = fmt.Sprintf("; at %s it logged `%.200s`", q.timeOf(l.Event), cmp.Or(value, l.Text))
		case clause == "" || frame == nil:
		case strings.Contains(frame[1], "runtime/"): // the frames above are those of the recovery
			unwound = true
		case unwound:
			return clause + " from " + path.Base(frame[1])
		}
	}
	return clause
}

// failingCalls describes every route whose requests keep getting errors or no reply.
func failingCalls(q query, at int) (lines []string) {
	for _, c := range q.callsUpTo(at) {
		if text := failing(q, c, at); text != "" && len(lines) < maxRepeats {
			lines = append(lines, text)
		}
	}
	return lines
}

// openCalls describes the calls of candidates and leaders that have had no reply for an election timeout, and have not
// been repeated.
func openCalls(q query, timeout time.Duration, at int) (lines []string) {
	for _, c := range q.callsUpTo(at) {
		caller := q.Nodes[c.from-1].At(at)
		if c.open && caller.Runs() && caller.Role != raftdef.Follower && c.latest.Term == caller.Term &&
			q.Events[at+1].At-c.latest.At > timeout && len(lines) < maxRepeats {
			lines = append(lines, fmt.Sprintf("%v's %v call to %v at %s has not returned",
				c.from, c.latest.Kind, c.to, words.Duration(c.latest.At)))
		}
	}
	return lines
}

// sharedID returns the candidate ID that two nodes have both put into their vote requests of a term, or "".
func sharedID(q query, a, b raftdef.NodeID, term raftdef.Term) string {
	ids := map[raftdef.NodeID]string{}
	for i := range q.Traffic {
		if t := &q.Traffic[i]; t.Kind == wire.Vote && t.Term == term {
			ids[t.From] = t.CandidateID
		}
	}
	if ids[a] != ids[b] {
		return ""
	}
	return ids[a]
}

// quoteResponse adds a real server's own words to the step of an answer.
func quoteResponse(f *finder, answer int) {
	if text := f.Responses[answer]; text != "" {
		f.note(answer, "the response is "+text)
	}
}

// lastResponses quotes each node's last response to a client during a stall.
func lastResponses(q query, since, at int) (lines []string) {
	for n := range q.Nodes {
		id := q.Nodes[n].ID
		for i := at; i > since; i-- {
			if text := q.Responses[i]; text != "" && q.Events[i].From == id {
				lines = append(lines, fmt.Sprintf("%v last answered a client at %s, with %s", id, q.timeOf(i), text))
				break
			}
		}
	}
	return lines
}
