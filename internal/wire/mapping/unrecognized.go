package mapping

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/util/printable"
	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
)

// This file keeps the messages that were not recognized. One that has a term, or the name or the fields of a request of
// Raft, is *unclassified*: while nodes exchange it, the absence of a decoded message proves nothing.

// unrecognized is a method or type that is not mapped.
type unrecognized struct {
	// Text gives the fields, and the line of the server file that would decode them.
	Name, Text string
	// Kind is the likeliest kind of an unclassified message, and otherwise 0.
	Kind wire.Kind
	// Response is set for the response to a call, and FaultFree if the message preceded [Mapper.MarkSettled].
	Response, FaultFree bool
}

// withoutWire is the remedy for a message that no line of wire.fields describes.
const withoutWire = "add `wire: none` to check only the clients' results, or write a wire.decoder"

var (
	// ownTypeNames are the typeNames that never hold a client's command.
	ownTypeNames = strings.Fields("type msgtype messagetype rpctype rpc rpcname kind")
	bulkNames    = strings.Fields("data snapshot state chunk")
)

// leavesGap reports whether the message may be one that the checks miss. It is not if a settled cluster has sent it
// too, and lacks no such message. A cluster settles only if its idle leader's messages are decoded.
func (o *observed) leavesGap(u *unrecognized) bool {
	switch seen := o.kinds[u.Kind].seen; {
	case u.Response: // without a decoded reply, the dialect turns off the checks that need one
		return u.Kind == wire.VoteReply && !seen && !o.kinds[wire.Append].seen && !o.kinds[wire.Heartbeat].seen
	case u.FaultFree:
		return u.Kind != 0 && !optional(u.Kind) && !seen
	}
	return u.Kind != 0
}

// skipped notes a record with named fields that is no message.
func (m *Mapper) skipped(link Link, x *extraction) {
	u := unrecognized{Name: x.label, Response: x.response}
	if f := x.fields.find(ownTypeNames, isScalar); f != nil && m.kindOfName(x.label) == 0 {
		u.Name = scalarText(f.value)
	}
	_, hasTerm := x.number(term)
	if hasTerm && x.kind == 0 {
		m.seen.unknownLabels = appendNew(m.seen.unknownLabels, x.label)
	}
	switch {
	case x.kind != 0 || x.response:
		u.Kind = x.kind
	case m.kindOfName(x.label) == wire.Heartbeat, hasTerm && forwards(u.Name): // such as a leader's status
		u.Kind = wire.Heartbeat
	case hasTerm:
		u.Kind = x.likeliestKind(u.Name)
	}
	m.noteUnrecognized(link, u, x.describe)
}

// noteUnrecognized lists a message, and reports it if it leaves a gap.
func (m *Mapper) noteUnrecognized(link Link, u unrecognized, describe func(*unrecognized) string) {
	others := m.seen.others
	i := slices.IndexFunc(others, func(o unrecognized) bool { return o.Name == u.Name && (o.Kind != 0 || u.Kind == 0) })
	switch {
	case i >= 0 && (u.Kind == 0 || u.Response):
		return
	case i >= 0 && !others[i].Response:
		u = others[i]
	case len(others) < maxListed || u.Kind != 0:
		u.Name, u.Text = strings.Clone(u.Name), printable.Line(describe(&u))
		if len(others) < 2*maxListed {
			m.seen.others = append(slices.Clip(others), u)
		}
	}
	if notify := m.options.OnUnclassified; notify != nil && !u.Response && m.seen.leavesGap(&u) {
		notify(wire.Skip{
			From: link.From, To: link.To, OnlyTimers: u.Kind == wire.Heartbeat,
			Clause: fmt.Sprintf("%v sent %v a message that raftsim cannot classify: %s", link.From, link.To, u.Text),
		})
	}
}

// likeliestKind returns the kind that the fields of a message with a term suggest.
func (x *extraction) likeliestKind(name string) wire.Kind {
	m, seen := x.mapper, &x.mapper.seen
	has := func(r role) bool { return x.fields.find(m.names[r], isInteger) != nil }
	isOtherVote := func(o unrecognized) bool { return o.Kind == wire.Vote && o.Name != name }
	lacksVote := !seen.kinds[wire.Vote].seen && !slices.ContainsFunc(seen.others, isOtherVote)
	switch outcome := m.shapeOf(x.fields).outcome; {
	case outcome && !seen.kinds[wire.VoteReply].seen:
		return wire.VoteReply
	case outcome:
		return wire.AppendReply
	case slices.ContainsFunc(x.fields, func(f field) bool { return slices.Contains(bulkNames, f.key) }) &&
		seen.kinds[wire.Append].seen:
		return wire.Snapshot
	case has(prevLogIndex) || slices.ContainsFunc(x.fields, func(f field) bool { return !isScalar(f.value) }):
		return wire.Append
	case lacksVote:
		return wire.Vote
	case has(lastLogIndex):
		return wire.PreVote
	}
	return wire.Heartbeat
}

// describe returns [unrecognized].Text.
func (x *extraction) describe(u *unrecognized) string {
	if len(x.fields) == 1 && x.fields[0].name == "" && x.fields[0].value.Kind == record.List {
		return fmt.Sprintf("%s%.200s; if it is Raft's, name its elements in a wire.decoder",
			strings.TrimSpace(u.Name+" ["), x.fields[0].value.Format()[1:])
	}
	var names []string
	for _, f := range x.fields[:min(len(x.fields), 12)] {
		names = append(names, f.name)
	}
	text := strings.TrimSpace(u.Name+" {") + strings.Join(names, ", ") + "}"
	_, hasTerm := x.number(term)
	switch terms := x.candidates(term); {
	case u.Kind == 0:
		return text
	case x.kind == wire.AppendReply && x.used[success] != "" && len(terms) == 0:
		return text + " has no term, and may only confirm a receipt; if it is the follower's answer, " +
			fmt.Sprintf("add `wire: {fields: {success: %s}}`", x.used[success])
	case !hasTerm && len(terms) > 0:
		return text + " has no term; " + advice(roleNames[term].key, terms)
	case !hasTerm:
		return text + " has no term; " + withoutWire
	case x.mapper.kindOfName(x.label) == wire.Heartbeat:
		return text + " names no leader, and is not seen to come only from the winner of an election; " + withoutWire
	case u.Name == "":
		return text + " has no name; " + withoutWire
	}
	return text + fmt.Sprintf("; if it is Raft's %v, add `wire: {fields: {%s: %q}}`", u.Kind, kindKeys[u.Kind], u.Name)
}

// Unrecognized returns a line for each of the first messages that were not taken for Raft's, the likeliest first.
func (v *Vocabulary) Unrecognized() []string {
	others := slices.Clone(v.seen.others)
	slices.SortStableFunc(others, func(a, b unrecognized) int { return cmp.Compare(min(b.Kind, 1), min(a.Kind, 1)) })
	return unrecognizedLines(others)
}

// Unclassified is like [Vocabulary.Unrecognized], for the messages so far that leave a gap in the checks.
func (m *Mapper) Unclassified() []string {
	return unrecognizedLines(slices.DeleteFunc(slices.Clone(m.seen.others), func(u unrecognized) bool {
		return m.seen.known() || !m.seen.leavesGap(&u)
	}))
}

func unrecognizedLines(all []unrecognized) (lines []string) {
	for _, u := range all[:min(len(all), 4)] {
		lines = append(lines, "unrecognized message "+u.Text)
	}
	return lines
}
