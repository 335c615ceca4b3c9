package check

import (
	"slices"

	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// maxConfigurations bounds the configurations that are remembered.
const maxConfigurations = 256

// configuration is a membership that took effect at or before an entry. The initial one has the zero position.
type configuration struct {
	position
	wire.Members
	// inSnapshot means that the position is a snapshot's, so the configuration's own entry may be any earlier one.
	inSnapshot bool
}

// within reports whether the configuration's entry may be at or below an index.
func (g *configuration) within(index int64) bool { return g.inSnapshot || g.index <= index }

// members tracks the configurations that a leader may be using.
type members struct {
	// seen starts with the initial configuration.
	seen []configuration
	// changing is set once a change may have begun, and hidden once a configuration is unknown.
	changing, hidden bool
	// requested is set once the scenario has asked for a change.
	requested bool
	// committedAt is the index of the latest configuration that is known to be committed, or 0.
	committedAt int64
	founding    wire.Founding
}

func newMembers(voters int) members {
	var initial configuration
	for id := range raftdef.NodeID(voters) {
		initial.Voters = append(initial.Voters, id+1)
	}
	return members{seen: []configuration{initial}}
}

// MembersChanging records that the voters may change in any way. A leader can use a configuration before any message
// shows it, so the call must precede the change.
func (c *Checker) MembersChanging() {
	c.recording.add((*Checker).MembersChanging)
	c.members.changing, c.members.requested, c.requests.incomplete = true, true, true
}

// QuorumsChecked reports whether the rules that count votes and acknowledgements still apply. They end at a membership
// change that neither the messages nor the requests show.
func (c *Checker) QuorumsChecked() bool { return c.decodesMembers() || c.followsRequests() }

// decodesMembers reports whether the messages have shown every configuration. A group that has shown one is expected to
// show the next.
func (c *Checker) decodesMembers() bool {
	return !c.members.hidden && (c.Dialect.ShowsMembers || len(c.members.seen) > 1 || !c.membersVary())
}

func (c *Checker) membersVary() bool { return c.members.changing || c.Dialect.Joins }

// commitsNeedAcks reports whether no leader can commit a further entry without acknowledgements that the messages
// show. A cluster that grows from one node gets there once it has committed a configuration of three voters: a change
// that has not been sent yet leaves at least two.
func (c *Checker) commitsNeedAcks() bool {
	ms := &c.members
	if !c.membersVary() || c.followsRequests() {
		return true
	}
	if ms.requested || !c.QuorumsChecked() {
		return false
	}
	for _, g := range ms.seen[1:] {
		if c.committed.termAt(g.index) == g.term {
			ms.committedAt = max(ms.committedAt, g.index)
		}
	}
	small := func(g configuration) bool { return g.index >= ms.committedAt && len(g.Voters) < 3 }
	return (ms.committedAt > 0 || !c.Dialect.Joins) && !slices.ContainsFunc(ms.seen, small)
}

// noteMembers records the configurations in a leader's message.
func (c *Checker) noteMembers(m *wire.Message) {
	if m.Members != nil && m.Index > 0 && c.membersVary() {
		c.members.add(position{m.Index, m.LogTerm}, m.Members, true)
	}
	for i := range m.Entries {
		e := &m.Entries[i]
		if !e.Configuration || e.Index > 0 && e.Index <= c.Dialect.Bootstrap && !c.Dialect.Joins {
			continue
		}
		if c.Dialect.AllVoteFirst && !c.membersVary() && c.members.founding.Restates(e, e.Index) {
			continue
		}
		c.members.changing = true
		c.explainEntry(e.Index)
		c.members.add(position{e.Index, e.Term}, e.Members, false)
	}
}

func (ms *members) add(at position, m *wire.Members, inSnapshot bool) {
	switch {
	case slices.ContainsFunc(ms.seen, func(g configuration) bool { return g.position == at && at.term > 0 }):
	case m == nil || len(m.Voters) == 0 || at.index == 0 || at.term == 0 || len(ms.seen) == maxConfigurations:
		ms.hidden = true
	default:
		ms.seen = append(ms.seen, configuration{at, *m, inSnapshot})
	}
}

// quorum reports whether the nodes for which counts is true may be a quorum for the leader of t, while its log reaches
// at least index. Otherwise it also returns the voters of which they are not a majority.
func (c *Checker) quorum(t *term, index int64, counts func(raftdef.NodeID) bool) (voters []raftdef.NodeID, ok bool) {
	if c.followsRequests() {
		voters, ok = c.requestedQuorum(t, index, counts)
		if !ok || !c.decodesMembers() {
			return voters, ok
		}
	}
	return c.decodedQuorum(t, index, counts)
}

// unanimous reports whether all voters count, in a configuration that the leader of t may use for an index.
func (c *Checker) unanimous(t *term, index int64, counts func(raftdef.NodeID) bool) bool {
	all := func(voters []raftdef.NodeID) bool { return count(voters, counts) == len(voters) }
	if c.followsRequests() && !c.decodesMembers() {
		return all(c.requestedVoters(t, index, counts))
	}
	latest := c.latestConfiguration(t, index)
	return slices.ContainsFunc(c.members.seen, func(g configuration) bool { return g.index >= latest && all(g.Voters) })
}

// latestConfiguration returns the index of the latest decoded configuration that the leader of t has up to an index. A
// leader that has not shown its log must have those that earlier terms have committed.
func (c *Checker) latestConfiguration(t *term, index int64) (latest int64) {
	for _, g := range c.members.seen[1:] {
		inherited := t.campaign == nil && g.index <= t.inherited.index && c.committed.termAt(g.index) == g.term
		if inherited || g.index <= index && t.log.termAt(g.index) == g.term {
			latest = max(latest, g.index)
		}
	}
	return latest
}

// decodedQuorum is [Checker.quorum] by the decoded configurations.
//
// The leader uses the latest configuration in its log. That is one of those seen, or follows a committed one and has
// not been sent yet. Such a change adds or removes one voter, or enters or leaves a joint configuration, so its quorum
// still includes half of the voters before it.
func (c *Checker) decodedQuorum(t *term, index int64, counts func(raftdef.NodeID) bool) (voters []raftdef.NodeID, ok bool) {
	// The leader cannot have left a joint configuration of its own before it has committed that.
	latest, limit := c.latestConfiguration(t, index), int64(unbounded)
	for _, g := range c.members.seen[1:] {
		own := g.index <= index && g.term == t.number && t.log.termAt(g.index) == g.term
		if own && len(g.Outgoing) > 1 && !g.within(t.justified) {
			limit = index
		}
	}
	if latest == 0 && c.Dialect.Joins {
		return nil, true
	}
	for _, g := range c.members.seen {
		if term := t.log.termAt(g.index); g.index < latest || g.index > limit || term != 0 && term != g.term {
			continue
		}
		yes := count(g.Voters, counts)
		mayBeReplaced := c.membersVary() && g.within(max(c.terms.justified(), c.Dialect.Bootstrap))
		switch {
		case mayBeReplaced && 2*yes >= len(g.Voters):
			return nil, true
		case 2*yes <= len(g.Voters):
			voters = g.Voters
		case len(g.Outgoing) > 0 && 2*count(g.Outgoing, counts) <= len(g.Outgoing):
			voters = g.Outgoing
		default:
			return nil, true
		}
	}
	return voters, false
}

func count(ids []raftdef.NodeID, counts func(raftdef.NodeID) bool) int {
	yes := 0
	for _, id := range ids {
		if counts(id) {
			yes++
		}
	}
	return yes
}

func those(ids []raftdef.NodeID, counts func(raftdef.NodeID) bool) []raftdef.NodeID {
	return slices.DeleteFunc(slices.Clone(ids), func(id raftdef.NodeID) bool { return !counts(id) })
}
