package mapping

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
	"raftsim/raft/raftdef"
)

// namedMessage maps a record of an unknown implementation by the names of its method and fields. It fills in a sender
// that the link lacks.
func (m *Mapper) namedMessage(link *Link, r *record.Record, all fields) *wire.Message {
	label, named := m.label(r, all)
	all = m.within(all, named)
	if link.From == raftdef.None {
		link.From = m.sender(all)
	}
	groupName := m.groupIn(all)
	request, id := m.findRequest(*link, r, all, groupName)
	x := extraction{mapper: m, fields: all, label: label, named: named.IsReply(), scripted: r.Scripted, response: r.Reply}
	// A reply to a decoded request is Raft's, whatever its method.
	isAnswer := request != nil && r.Reply
	ruledOut := !r.Scripted && !isAnswer && x.isClients(*link, r, named)
	if !ruledOut {
		x.kind = m.classify(r, all, label, named, request)
		if x.kind == 0 && named == wire.Heartbeat && m.isLeadersHeartbeat(*link, &x) {
			x.kind = named
		}
	}
	message := x.message()
	switch {
	case message != nil:
		x.codedOutcome(message, request)
		m.assignGroup(message, groupName, *link, r)
		m.noteOwn(label, &x)
		m.seen.extracted(label, &x, m.sample != nil || x.kind == wire.Snapshot)
	case r.Scripted && label == otherEntries:
		m.markSideFed(link.To)
	case r.Scripted && named != 0 && x.kind == named && !named.IsReply():
		m.failure = fmt.Errorf("the decoder's %s has no term; its fields are %s", label, strings.Join(all.paths(nil), ", "))
	case len(all) > 0 && !ruledOut:
		m.skipped(*link, &x)
	}

	connected := r.Protocol.Connected() && !r.OneWay
	switch {
	case message != nil && !message.Kind.IsReply():
		if id != nil {
			m.calls.requestWithID(*link, digest(id.value), message)
		}
		if connected {
			m.calls.request(*link, r, message)
		}
		return message
	case !connected:
	case r.Reply:
		m.calls.answer(*link, r)
	case r.Call == 0 && x.kind.IsReply() && m.calls.peek(*link, r) != nil:
		m.calls.answer(*link, r)
	case r.Call == 0:
		// Its reply, if it gets one, must not be paired with a Raft request on the same stream.
		m.calls.request(*link, r, nil)
	}
	if message != nil && request != nil && request.Kind+1 == message.Kind {
		message.Request, message.Group = request, request.Group
		// The request shows what was acknowledged. A match index may mean the follower's last index instead.
		if !x.partial || message.Index >= request.End() {
			message.Index, message.Has = 0, message.Has&^wire.HasIndex
		}
	}
	return message
}

// findRequest returns the request that the record answers if it is a reply, and the record's own ID field.
func (m *Mapper) findRequest(
	link Link, r *record.Record, all fields, groupName string,
) (request *wire.Message, id *field) {
	if r.Protocol.Connected() {
		request = m.calls.peek(link, r)
	}
	id = all.find(callIDNames, isScalar)
	if id == nil && r.Body.Get("jsonrpc").Kind+r.Body.Get("params").Kind+r.Body.Get("result").Kind != record.Null {
		id = all.find([]string{"id"}, isScalar)
	}
	// A request's ID counts only if the reply repeats it. A message ID is the reply's own.
	echo := all.find(replyToNames, isScalar)
	if echo == nil && id != nil && id.key != "msgid" && id.key != "messageid" {
		echo = id
	}
	if request != nil || echo == nil {
		return request, id
	}
	acceptedTerm := int64(-1)
	x := extraction{mapper: m, fields: all}
	if ok, known := x.outcome(voteGranted, success); ok && known {
		acceptedTerm, _ = x.number(term)
	}
	return m.calls.answerByID(link, groupName, digest(echo.value), acceptedTerm), id
}

func (m *Mapper) sender(all fields) raftdef.NodeID {
	names := senderNames
	if !m.shapeOf(all).outcome {
		names = slices.Concat(m.names[candidateID], m.names[leaderID], senderNames)
	}
	if f := all.find(names, isScalar); f != nil {
		return m.node(scalarText(f.value))
	}
	return raftdef.None
}

// extraction reads the fields of one message.
type extraction struct {
	mapper *Mapper
	fields fields
	kind   wire.Kind
	// used holds the name of the field that was taken for each role.
	used [roles]string
	// spare names the integer fields of the first entry that have no role.
	spare []string
	// partial is set for a reply that may accept only the first of the request's entries.
	partial bool
	// label is the record's method or type, and named is set if that is the name of a reply.
	label string
	named bool
	// scripted and response are [record.Record].Scripted and Reply.
	scripted, response bool
	// zeroMeansNo is set if the outcome came from a field whose zero value is a refusal.
	zeroMeansNo bool
	// numeric is set if the outcome came from a 0 or a 1, which may be a code or an ID instead of a boolean.
	numeric bool
}

// message returns the message, or nil if the record is not Raft's.
func (x *extraction) message() *wire.Message {
	if x.kind == 0 || x.kind.IsReply() && x.failedCall() {
		return nil
	}
	if f := x.fields.find(preVoteNames, isBool); f != nil && f.value.Int == 1 && requestOf(x.kind) == wire.Vote {
		x.kind += wire.PreVote - wire.Vote
	}
	m := &wire.Message{Kind: x.kind}
	read := func(r role, has wire.Fields, to *int64) {
		if n, ok := x.number(r); ok {
			*to, m.Has = n, m.Has|has
		}
	}
	outcome := func(preferred ...role) {
		var known bool
		if m.OK, known = x.outcome(preferred...); known {
			m.Has |= wire.HasOK
		}
	}
	read(term, wire.HasTerm, &m.Term)
	switch x.kind {
	case wire.Vote, wire.PreVote:
		read(lastLogIndex, wire.HasIndex, &m.Index)
		read(lastLogTerm, wire.HasLogTerm, &m.LogTerm)
		if id := x.fields.find(x.mapper.names[candidateID], isScalar); id != nil {
			m.CandidateID = scalarText(id.value)
		}
	case wire.VoteReply, wire.PreVoteReply:
		outcome(voteGranted, success)
	case wire.Append:
		read(prevLogIndex, wire.HasIndex, &m.Index)
		read(prevLogTerm, wire.HasLogTerm, &m.LogTerm)
		read(leaderCommit, wire.HasCommit, &m.Commit)
		x.entries(m)
		x.emptyPositions(m)
	case wire.AppendReply:
		if outcome(success); m.OK && x.partial {
			read(lastLogIndex, wire.HasIndex, &m.Index)
		} else if m.OK {
			read(matchIndex, wire.HasIndex, &m.Index)
		}
	case wire.Heartbeat:
		read(leaderCommit, wire.HasCommit, &m.Commit)
	case wire.Snapshot:
		read(lastIncludedIndex, wire.HasIndex, &m.Index)
		read(lastIncludedTerm, wire.HasLogTerm, &m.LogTerm)
		done := x.fields.find(doneNames, isBool)
		m.Partial = done != nil && done.value.Int == 0 || done == nil && x.unfinishedChunk()
		m.Chunked = done != nil || m.Partial
	case wire.SnapshotReply:
		outcome(success)
		if m.OK && x.mapper.options.DefersSnapshots {
			m.OK, m.Has = false, m.Has&^wire.HasOK
		}
	}
	if m.Has.All(wire.HasTerm) || x.mayLackTerm(m) {
		return m
	}
	return nil
}

func (x *extraction) number(r role) (int64, bool) {
	f := x.fields.find(x.mapper.names[r], isInteger)
	if f == nil && len(x.mapper.names[r]) > 0 {
		f = x.byLayout(r)
	}
	if f == nil {
		return 0, false
	}
	if r == leaderCommit && x.mapper.options.Fields[roleNames[r].key] == "" {
		f = x.inUse(f, r)
	}
	x.used[r] = f.name
	return integer(f.value)
}

// inUse returns a synonym of a field that is 0, if that has another value. A schema may keep a field that is never set.
func (x *extraction) inUse(f *field, r role) *field {
	isSet := func(v record.Value) bool {
		n, ok := integer(v)
		return ok && n != 0
	}
	if isSet(f.value) {
		return f
	}
	if other := x.fields.find(x.mapper.names[r], isSet); other != nil && other.parent == f.parent {
		return other
	}
	return f
}

// outcome reads a vote or a success from the first of the roles that is present.
func (x *extraction) outcome(preferred ...role) (ok, known bool) {
	for _, r := range preferred {
		names := x.mapper.names[r]
		if len(names) == 0 {
			return false, false
		}
		// In a field such as status or result, 0 may mean success. Only the role's first name may hold a number.
		f := x.fields.find(names[:1], isTruth)
		if f == nil || f.value.Kind == record.Int && x.mapper.habits.coded[x.kind] {
			f = x.fields.find(names[1:], isBool)
		}
		if f != nil {
			ok, known = truth(f.value)
			x.numeric = f.value.Kind == record.Int && x.mapper.options.ownName(r) == ""
			is := x.mapper.options.Values[roleNames[r].key]
			x.used[preferred[0]], x.zeroMeansNo = f.name, f.key != selectedKey(r) || is == "" || ok && !isZeroText(is)
			return ok, known
		}
	}
	if f := x.fields.find(rejectedNames, isBool); f != nil {
		x.used[preferred[0]] = f.name
		return f.value.Int == 0, true
	}
	if ok, known := x.objections(); known {
		x.used[preferred[0]], x.partial = "conflict", true
		return ok, true
	}
	if ok, known := x.result(preferred[0]); known {
		return ok, true
	}
	return x.omittedOutcome(preferred[0])
}

func (x *extraction) has(name string) bool {
	return slices.ContainsFunc(x.fields, func(f field) bool { return f.name == name })
}

func (x *extraction) entries(m *wire.Message) {
	earlier := &x.mapper.seen.kinds[wire.Append].fields
	f := x.fields.find(x.mapper.names[entries], func(v record.Value) bool { return isList(v) || v.Kind == record.Object })
	if f == nil {
		// JSON encoders may omit an empty list.
		if earlier[entries] != "" && !x.has(earlier[entries]) {
			m.Has |= wire.HasEntries
		}
		return
	}
	list := f.value.Fields
	if f.value.Kind == record.Object && digest(f.value) == 0 {
		list = nil
	} else if f.value.Kind == record.Object {
		// An object without a term may be a map or a wrapper of entries.
		if !x.entry(f.value).Has.All(wire.HasTerm) {
			return
		}
		list = []record.Field{{Value: f.value}}
	}
	x.used[entries] = f.name
	m.Has |= wire.HasEntries
	for _, element := range list {
		m.Entries = append(m.Entries, x.entry(open(element.Value)))
	}
	// Entries without a position, where other appends have one, start the log: the encoder omitted the zeros.
	if len(list) > 0 && earlier[prevLogIndex] != "" && !x.has(earlier[prevLogIndex]) && !x.has(earlier[prevLogTerm]) &&
		!x.unsetPosition(prevLogIndex) {
		m.Has |= wire.HasIndex | wire.HasLogTerm
	}
}

func (x *extraction) entry(v record.Value) wire.Entry {
	e := wire.Entry{Has: wire.HasDigest}
	if v.Kind != record.Object {
		e.Digest, e.Command = digest(v), new(v)
		return e
	}
	all := make(fields, len(v.Fields))
	for i, f := range v.Fields {
		all[i] = field{name: f.Name, key: x.mapper.fold(f.Name), value: f.Value}
	}
	inner := extraction{mapper: x.mapper, fields: x.mapper.withSelected(x.mapper.withEntryPosition(all))}
	var ok bool
	if e.Term, ok = inner.number(entryTerm); ok {
		e.Has, x.used[entryTerm] = e.Has|wire.HasTerm, inner.used[entryTerm]
	}
	if e.Index, ok = inner.number(entryIndex); ok {
		e.Has, x.used[entryIndex] = e.Has|wire.HasIndex, inner.used[entryIndex]
	}
	x.noteEntry(inner.fields)
	if x.scripted {
		x.mapper.readMembers(&e, v)
	}
	command := record.Value{Kind: record.Object}
	x.spare = x.spare[:0]
	for _, f := range all {
		if f.name == inner.used[entryTerm] || f.name == inner.used[entryIndex] || slices.Contains(mutableNames, f.key) {
			continue
		}
		if f.value.Kind == record.Int {
			x.spare = append(x.spare, f.name)
		}
		e.Configuration = e.Configuration || changesMembers(f)
		command.Fields = append(command.Fields, record.Field{Name: f.name, Value: open(f.value)})
	}
	e.Digest, e.Command = digest(command), new(command)
	return e
}

// noteEntry records the fields of an entry, and the lines of wire.fields that they match.
func (x *extraction) noteEntry(entry fields) {
	m := x.mapper
	if m.sample == nil {
		return
	}
	m.seen.entryPaths = entry.paths(m.seen.entryPaths)
	for _, f := range entry {
		if !slices.Contains(m.names[entryTerm], f.key) {
			m.seen.entryKeys = appendNew(m.seen.entryKeys, f.key)
		}
	}
	for _, r := range []role{entryTerm, entryIndex} {
		m.seen.ownFields[r] = m.seen.ownFields[r] || m.hasOwn(entry, r)
	}
}

// readMembers reads the key voters of a decoder's entry.
func (m *Mapper) readMembers(e *wire.Entry, v record.Value) {
	list := v.Get("voters")
	if list.Kind != record.List || len(list.Fields) == 0 {
		return
	}
	voters, err := m.exactVoters(list.Fields)
	if err != nil {
		m.failure = fmt.Errorf("the decoder's AppendEntries %w", err)
		return
	}
	e.Configuration, e.Members = true, &wire.Members{Voters: voters}
}

// changesMembers reports whether a field of an entry marks a membership change, by its name or as a type. A mistake
// only turns the quorum checks off.
func changesMembers(f field) bool {
	if slices.Contains(typeNames, f.key) || f.key == "entrytype" || f.key == "logtype" {
		if f.value.Kind == record.Object {
			return slices.ContainsFunc(f.value.Fields, func(inner record.Field) bool {
				return changesMembers(field{key: fold(inner.Name), value: inner.Value})
			})
		}
		return mentionsMembers(fold(f.value.Text[:min(len(f.value.Text), 24)]))
	}
	return mentionsMembers(f.key) && digest(f.value) != 0
}
