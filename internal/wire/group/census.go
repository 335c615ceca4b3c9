package group

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// maxCensus bounds the messages that a census keeps.
const maxCensus = 1 << 18

// Census collects the messages of a fault-free run, as the mapper returns them without a [Router].
type Census struct{ messages []observation }

type observation struct {
	kind                wire.Kind
	from, to            raftdef.NodeID
	port                uint16
	listener            raftdef.NodeID
	field               string
	term, commit, end   int64
	accepted, ambiguous bool
	request             int64
}

// Add records a message on a connection to a listener's port. request is the number of client requests so far.
func (c *Census) Add(m *wire.Message, listener raftdef.NodeID, port uint16, request int64) {
	if len(c.messages) == maxCensus {
		return
	}
	o := observation{
		kind: m.Kind, from: m.From, to: m.To, port: port, listener: listener, field: m.Group, term: m.Term,
		accepted: m.Kind.IsReply() && (m.OK || m.Kind == wire.HeartbeatReply), request: request,
		ambiguous: m.GroupAmbiguous && m.Request == nil,
	}
	if m.Request != nil {
		// A reply from a later term is a refusal, even if its kind has no field that says so.
		o.term, o.accepted = m.Request.Term, o.accepted && m.Term <= m.Request.Term
	}
	if len(m.Entries) > 0 {
		o.end = m.End()
	} else {
		o.commit = m.Commit
	}
	c.messages = append(c.messages, o)
}

// ErrInseparable is wrapped by the error for groups that neither a field nor a port tells apart.
var ErrInseparable = errors.New("the nodes seem to run several Raft groups that raftsim cannot tell apart")

// Plan returns the plan that fits the messages. The primary is the group whose log grew after the most client requests,
// or the first by name.
func (c *Census) Plan() (Plan, error) {
	p := Plan{ByPort: c.portsAreGroups()}
	if !p.ByPort {
		c.findDefault(&p)
	}
	if c.fieldNamesSender(&p) {
		p = Plan{ByPort: p.ByPort, IgnoreField: true}
	}
	groups := c.split(&p)
	if unnamed := groups[""]; len(unnamed) > 0 && len(groups) > 2 {
		return p, fmt.Errorf("%w: some messages name their group, but a %v does not", ErrInseparable, unnamed[0].kind)
	} else if len(groups) > 1 {
		delete(groups, "")
	}
	names := slices.Sorted(maps.Keys(groups))
	writes := map[string]int{}
	for _, name := range names {
		if evidence := overlap(groups[name]); evidence != "" {
			return p, fmt.Errorf("%w: %s", ErrInseparable, evidence)
		}
		writes[name] = requestsWithEntries(groups[name])
	}
	if len(names) > 0 {
		p.Primary = slices.MinFunc(names, func(a, b string) int {
			return cmp.Or(cmp.Compare(writes[b], writes[a]), cmp.Compare(len(a), len(b)), cmp.Compare(a, b))
		})
		p.Others = slices.DeleteFunc(names, func(name string) bool { return name == p.Primary })
	}
	p.Fixed = p.ByPort && !slices.ContainsFunc(c.messages, func(o observation) bool { return o.field != "" })
	return p, nil
}

// Nodes returns the number of nodes that have taken part in a group of the plan.
func (c *Census) Nodes(p *Plan, name string) int {
	nodes := map[raftdef.NodeID]bool{}
	for _, o := range c.split(p)[name] {
		nodes[o.from], nodes[o.to] = true, true
	}
	return len(nodes)
}

func (c *Census) split(p *Plan) map[string][]observation {
	groups := map[string][]observation{}
	for _, o := range c.messages {
		name := p.name(o.port, o.fieldIn(p))
		groups[name] = append(groups[name], o)
	}
	return groups
}

// fieldIn returns the value of the group's field, which may have been omitted.
func (o *observation) fieldIn(p *Plan) string {
	if o.field == "" && !o.ambiguous && !p.Anonymous[o.kind] {
		return p.Default
	}
	return o.field
}

// findDefault looks for a group whose ID is omitted. The evidence is a whole Raft without a name beside one with a
// name. A single kind of request that lacks the name, such as a heartbeat, belongs to the named group instead.
func (c *Census) findDefault(p *Plan) {
	var named, unnamed [wire.Kinds]bool
	names := map[string]bool{}
	for _, o := range c.messages {
		if o.field == "" {
			unnamed[o.kind] = true
		} else {
			named[o.kind], names[o.field] = true, true
		}
	}
	mixed := func(kind wire.Kind) bool { return named[kind] && unnamed[kind] }
	if named[wire.Vote] != unnamed[wire.Vote] || !mixed(wire.Append) && !mixed(wire.Heartbeat) {
		return
	}
	p.Default = defaultName(slices.Sorted(maps.Keys(names))...)
	for kind := range p.Anonymous {
		p.Anonymous[kind] = unnamed[kind] && !named[kind]
	}
}

// portsAreGroups reports whether several ports each carry a whole Raft. A port that only one node listens on is that
// node's address, and a port that lacks the appends or the votes of the others carries a part of one group's messages.
func (c *Census) portsAreGroups() bool {
	type traffic struct {
		listener               raftdef.NodeID
		shared, votes, appends bool
	}
	ports, voting := map[uint16]traffic{}, false
	for _, o := range c.messages {
		t := ports[o.port]
		t.listener = cmp.Or(t.listener, o.listener)
		t.shared = t.shared || t.listener != o.listener
		t.votes, t.appends = t.votes || o.kind == wire.Vote, t.appends || o.kind == wire.Append
		ports[o.port], voting = t, voting || t.votes
	}
	whole := 0
	for _, port := range slices.Sorted(maps.Keys(ports)) {
		if t := ports[port]; t.shared && t.appends && t.votes == voting {
			whole++
		}
	}
	return whole > 1
}

// fieldNamesSender reports whether each node's requests have a value of their own in the field, although the nodes
// behave as one group.
func (c *Census) fieldNamesSender(p *Plan) bool {
	senders, values := map[string]raftdef.NodeID{}, map[raftdef.NodeID]string{}
	for _, o := range c.messages {
		field := o.fieldIn(p)
		if o.kind.IsReply() || field == "" {
			continue
		}
		if cmp.Or(senders[field], o.from) != o.from || cmp.Or(values[o.from], field) != field {
			return false
		}
		senders[field], values[o.from] = o.from, field
	}
	return len(senders) > 1 && overlap(c.messages) == ""
}

func requestsWithEntries(messages []observation) (count int) {
	var end, request int64
	for _, o := range messages {
		if o.end > end && o.request > request {
			count, request = count+1, o.request
		}
		end = max(end, o.end)
	}
	return count
}
