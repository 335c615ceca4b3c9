package mapping

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/util/printable"
	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
	"raftsim/raft/raftdef"
)

// observed summarizes the messages that a mapper has seen. A copy shares nothing that changes.
type observed struct {
	protocol record.Protocol
	kinds    [wire.Kinds]observedKind
	// methods lists the first methods that have carried a message.
	methods []string
	// others lists the first messages that were not recognized.
	others []unrecognized
	// ownHeartbeat is the method of a heartbeat that names no leader, while only leaders have sent it.
	ownHeartbeat string
	// problem is the reason why a record could not be decoded.
	problem string
	// hasEntries is set by the first entry, and hiddenMembers by a configuration without members.
	hasEntries, hiddenMembers bool
	// raftpb is set if the protocol carries the messages of etcd's library or of raft-rs.
	raftpb bool
	// exact is set if the messages come from records with [record.Record.Exact].
	exact bool
	// rankedLeaders is set if a log position names a node beside its term.
	rankedLeaders bool
	// grouped is set once a message has named its group, and votesAfterEntries by a vote request after the first entry.
	grouped, votesAfterEntries bool
	// ownFields and ownLabels mark the lines of wire.fields that a message has matched.
	ownFields [roles]bool
	ownLabels [wire.Kinds]bool
	// entryPaths lists the fields of entries, and unknownLabels the methods and types that were not recognized.
	entryPaths, unknownLabels []string
	// entryKeys lists the folded names of the entries' fields, apart from the term.
	entryKeys []string
	// guessed holds the names that [Mapper.guessFields] has adopted.
	guessed [roles]string
}

type observedKind struct {
	seen, paired bool
	label        string
	// fields holds the name of the field for each role, and candidates the fields that might fill a missing role.
	fields     [roles]string
	candidates [roles][]string
	// paths lists all fields.
	paths []string
	// namesGroup is set once a message has had a group of its own. For zeroMeansNo, see [extraction].
	namesGroup, zeroMeansNo bool
	// sender is the node that sent the latest message.
	sender         raftdef.NodeID
	severalSenders bool
}

// expected lists the roles that the checks can use in each kind of message.
var expected = [wire.Kinds][]role{
	wire.Vote:        {term, lastLogIndex, lastLogTerm},
	wire.VoteReply:   {term, voteGranted},
	wire.Append:      {term, prevLogIndex, prevLogTerm, entries, leaderCommit, entryTerm, entryIndex},
	wire.AppendReply: {term, success, matchIndex},
	wire.Heartbeat:   {term, leaderCommit},
	wire.Snapshot:    {term, lastIncludedIndex, lastIncludedTerm},
}

// optional reports whether a fault-free run need not have a kind of request.
func optional(kind wire.Kind) bool {
	return kind == wire.Snapshot || kind == wire.Heartbeat || kind == wire.PreVote || kind == wire.TimeoutNow
}

func (o *observed) builtIn() bool {
	return o.raftpb || o.protocol == record.Etcd || o.protocol == record.Raftd || o.protocol == record.Hashicorp
}

// known reports whether the fields and the numbering of the messages are known in advance.
func (o *observed) known() bool { return o.builtIn() || o.exact }

func (o *observed) hasMethod(method string) bool {
	return method != "" && slices.ContainsFunc(o.kinds[:], func(k observedKind) bool { return k.label == method })
}

// carries reports whether a decoded message has had a method or type.
func (o *observed) carries(label string) bool {
	return o.hasMethod(label) || slices.Contains(o.methods, label)
}

// lacks reports whether no message of any of the kinds has been decoded.
func (o *observed) lacks(kinds ...wire.Kind) bool {
	return !slices.ContainsFunc(kinds, func(kind wire.Kind) bool { return o.kinds[kind].seen })
}

func (o *observed) message(protocol record.Protocol, m *wire.Message) {
	o.protocol = protocol
	k := &o.kinds[m.Kind]
	k.seen, k.paired = true, k.paired || m.Request != nil
	k.sender, k.severalSenders = m.From, k.severalSenders || k.sender != raftdef.None && k.sender != m.From
	o.votesAfterEntries = o.votesAfterEntries || m.Kind == wire.Vote && o.hasEntries
	for _, e := range m.Entries {
		o.hasEntries = true
		o.hiddenMembers = o.hiddenMembers || e.Configuration && e.Members == nil
	}
}

// extracted notes a recognized message. Listing all its fields takes time, so that is optional.
func (o *observed) extracted(label string, x *extraction, list bool) {
	k := &o.kinds[x.kind]
	k.zeroMeansNo = k.zeroMeansNo || x.zeroMeansNo
	if list {
		k.paths = x.fields.paths(k.paths)
	}
	if k.label == "" {
		k.label = strings.Clone(label)
	}
	for r, name := range x.used {
		if k.fields[r] == "" {
			k.fields[r] = strings.Clone(name)
		}
	}
	for _, r := range expected[x.kind] {
		if k.fields[r] == "" && k.candidates[r] == nil && (!k.seen || len(x.spare) > 0) {
			k.candidates[r] = x.candidates(r)
		}
	}
}

// candidates returns the unused fields whose type suits the role.
func (x *extraction) candidates(r role) []string {
	if r == entryTerm || r == entryIndex {
		return slices.Clone(x.spare)
	}
	suits := isInteger
	switch r {
	case voteGranted, success:
		suits = isTruth
	case entries:
		suits = isList
	}
	identifiers := slices.Concat(x.mapper.names[candidateID], x.mapper.names[leaderID], senderNames, callIDNames,
		replyToNames, typeNames)
	var names []string
	for _, f := range x.fields {
		if suits(f.value) && !slices.Contains(x.used[:], f.name) && !slices.Contains(identifiers, f.key) {
			names = append(names, f.name)
		}
	}
	return names
}

// advice gives the line of wire.fields that supplies a role.
func advice(key string, candidates []string) string {
	if len(candidates) == 1 {
		return fmt.Sprintf("if that is %s, add `wire: {fields: {%s: %s}}`", candidates[0], key, candidates[0])
	}
	line := fmt.Sprintf("add `wire: {fields: {%s: NAME}}`", key)
	if len(candidates) > 1 {
		line += " with one of " + strings.Join(candidates, ", ")
	}
	return line
}

// Vocabulary is what a mapper has understood of an implementation's messages. It is immutable.
type Vocabulary struct {
	options Options
	seen    observed
	habits  habits
}

// Vocabulary returns what the mapper has understood so far. The error says why the messages cannot be checked.
func (m *Mapper) Vocabulary() (*Vocabulary, error) {
	if m.missed != nil {
		return nil, m.missed
	}
	v := &Vocabulary{options: m.options, seen: m.seen, habits: m.habits}
	if m.sample != nil {
		v.habits = learn(m.sample, &m.seen, m.options.FirstIndex)
		v.habits.learnCodes(m.sample, &v.seen)
	}
	if m.seen.rankedLeaders {
		return nil, errors.New("log positions have a leader_id with a node_id, so a term may have several leaders by " +
			"design; raftsim checks only the protocol with one leader per term")
	}
	if k := &m.seen.kinds; k[wire.Vote].seen || k[wire.Append].seen || k[wire.Heartbeat].seen {
		return v, nil
	}
	reasons := v.Unrecognized()
	if m.seen.problem != "" {
		reasons = append(reasons, printable.Line(m.seen.problem))
	}
	reasons = slices.Insert(reasons, 0, "no RequestVote or AppendEntries was recognized")
	return nil, errors.New(strings.Join(reasons, "; "))
}

// NewMapper returns a mapper for another run of the implementation.
func (v *Vocabulary) NewMapper() *Mapper { return v.Learned().NewMapper(v.options) }

// Protocol returns the protocol of the Raft messages.
func (v *Vocabulary) Protocol() record.Protocol { return v.seen.protocol }

// Dialect returns a copy of the implementation's dialect.
func (v *Vocabulary) Dialect() *wire.Dialect {
	d := v.habits.dialect
	return &d
}

// Describe returns lines that name the protocol, the messages and their fields, and say how to supply what is missing.
func (v *Vocabulary) Describe() []string {
	lines := []string{"protocol: " + string(v.seen.protocol)}
	if v.seen.raftpb {
		lines[0] += ", carrying the messages of etcd's raft library or raft-rs"
	}
	if v.seen.known() {
		return append(lines, v.habits.notes...)
	}
	complete := true
	for kind, roles := range expected {
		switch k := &v.seen.kinds[kind]; {
		case k.seen && len(roles) > 0:
			lines = append(lines, v.describeKind(wire.Kind(kind))...)
		case len(roles) > 0 && !optional(wire.Kind(kind)):
			complete = false
			lines = append(lines, fmt.Sprintf("%v: not seen", wire.Kind(kind)))
		}
	}
	if !complete {
		lines = append(lines, v.Unrecognized()...)
	}
	if v.seen.kinds[wire.Append].fields[entries] != "" && !v.seen.hasEntries {
		lines = append(lines, "no append carried an entry: the checks of logs need writes that the leader replicates")
	}
	lines = append(lines, fmt.Sprintf("the first entry has index %d", v.habits.dialect.FirstIndex()))
	return append(lines, v.habits.notes...)
}

func (v *Vocabulary) describeKind(kind wire.Kind) []string {
	k := &v.seen.kinds[kind]
	var found, missing []string
	for _, r := range expected[kind] {
		key, name := roleNames[r].key, k.fields[r]
		switch {
		case r == matchIndex && k.paired, r == entryTerm && !v.seen.hasEntries, r == entryIndex && name == "":
		case fold(name) == fold(key):
			found = append(found, name)
		case name != "":
			found = append(found, name+" as "+key)
		case len(k.candidates[r]) > 0 && v.options.Fields[key] != none:
			missing = append(missing, fmt.Sprintf("%v has no %s; %s", kind, key, advice(key, k.candidates[r])))
		case (r == voteGranted || r == success) && v.options.Fields[key] != none:
			missing = append(missing, fmt.Sprintf("%v has no %s; if its fields imply that, compute it in a wire.decoder",
				kind, key))
		default:
			missing = append(missing, fmt.Sprintf("%v has no %s", kind, key))
		}
	}
	title := kind.String()
	if kind.IsReply() && !k.paired {
		title += ", sent separately"
	}
	if k.label != "" && !k.paired {
		title += " (" + k.label + ")"
	}
	lines := append([]string{title + ": " + strings.Join(found, ", ")}, missing...)
	for i, line := range lines {
		lines[i] = printable.Line(line)
	}
	return lines
}

// Carries reports whether Raft's messages have been sent to a method.
func (v *Vocabulary) Carries(method string) bool { return slices.Contains(v.seen.methods, method) }
