package group

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"raftsim/internal/wire"
	"raftsim/raft"
)

// maxCensus bounds the messages that a census keeps.
const maxCensus = 1 << 18

// Census collects the messages of a fault-free run, as the mapper returns them without a [Router].
type Census struct{ messages []observation }

type observation struct {
	kind              wire.Kind
	from, to          raft.NodeID
	port              uint16
	listener          raft.NodeID
	field             string
	term, commit, end int64
	accepted          bool
	request           int64
}

// Add records a message on a connection to a listener's port. request is the number of client requests so far.
func (c *Census) Add(m *wire.Message, listener raft.NodeID, port uint16, request int64) {
	if len(c.messages) == maxCensus {
		return
	}
	o := observation{
		kind: m.Kind, from: m.From, to: m.To, port: port, listener: listener, field: m.Group, term: m.Term,
		accepted: m.Kind.IsReply() && (m.OK || m.Kind == wire.HeartbeatReply), request: request,
	}
	if m.Request != nil {
		o.term = m.Request.Term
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
	p := Plan{ByPort: c.portsAreGroups(), IgnoreField: c.fieldNamesSender()}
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
	nodes := map[raft.NodeID]bool{}
	for _, o := range c.split(p)[name] {
		nodes[o.from], nodes[o.to] = true, true
	}
	return len(nodes)
}

func (c *Census) split(p *Plan) map[string][]observation {
	groups := map[string][]observation{}
	for _, o := range c.messages {
		name := p.name(o.port, o.field)
		groups[name] = append(groups[name], o)
	}
	return groups
}

// portsAreGroups reports whether several ports each carry a whole Raft. A port that only one node listens on is that
// node's address, and a port that lacks the appends or the votes of the others carries a part of one group's messages.
func (c *Census) portsAreGroups() bool {
	type traffic struct {
		listener               raft.NodeID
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
func (c *Census) fieldNamesSender() bool {
	senders, values := map[string]raft.NodeID{}, map[raft.NodeID]string{}
	for _, o := range c.messages {
		if o.kind.IsReply() || o.field == "" {
			continue
		}
		if cmp.Or(senders[o.field], o.from) != o.from || cmp.Or(values[o.from], o.field) != o.field {
			return false
		}
		senders[o.field], values[o.from] = o.from, o.field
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
