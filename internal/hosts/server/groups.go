package server

import (
	"cmp"

	"raftsim/internal/failure"
	"raftsim/internal/hosts/server/tap"
	"raftsim/internal/wire"
	"raftsim/internal/wire/group"
	"raftsim/internal/wire/mapping"
	"raftsim/raft/raftdef"
)

// This file handles servers that run several Raft groups.

// mainProcess names the group of the log lines that a host's own command prints.
const MainProcess = "main"

// GroupPlans say how the messages and the log lines of a run are assigned to groups.
type GroupPlans struct {
	Wire, Log group.Plan
	// PartialPrimary is set if some nodes take no part in the primary group.
	PartialPrimary bool
}

// groupRouter returns the function that assigns the messages of one run to groups.
func (s *server) groupRouter() func(mapping.Link, *wire.Message) error {
	router := &group.Router{Plan: s.found.Groups.Wire}
	return func(link mapping.Link, m *wire.Message) error { return router.Route(link.Port, m) }
}

// loggedGroups is the state of the groups that only log lines show.
type loggedGroups struct {
	router  *group.Router
	leaders tap.Leaders
	// winners holds the leader of each group and term.
	winners map[groupTerm]raftdef.NodeID
}

type groupTerm struct {
	name string
	term raftdef.Term
}

// logsSecondary handles a line that has matched a role pattern, if it is about a secondary group. The group is the one
// that the pattern has captured, or else the process that printed the line.
func (n *node) logsSecondary(d *daemon, captured string, now state) bool {
	name, groups := cmp.Or(captured, d.name, MainProcess), &n.cluster.loggedGroups
	if logged := n.server.loggedLeader; logged != nil {
		if now.role == raftdef.Leader {
			logged(name)
		}
		return false
	}
	if groups.router == nil {
		groups.router, groups.winners = &group.Router{Plan: n.server.found.Groups.Log}, map[groupTerm]raftdef.NodeID{}
	}
	primary := groups.router.Primary
	runsPrimary := primary == MainProcess && d.host.spec.Command != nil || d.host.spec.Processes[primary] != nil
	if captured == "" && !runsPrimary || groups.router.IsPrimary(name) {
		groups.leaders.SetPrimary(name)
		return false
	}
	if now.role != raftdef.Leader {
		return true
	}
	groups.leaders.Elected(name, n.id, now.term)
	key := groupTerm{name, now.term}
	if other := groups.winners[key]; other != raftdef.None && other != n.id && n.file.Log.HasTerms() &&
		!n.cluster.rolesOnWire() {
		n.env.World().Report(failure.TwoLeaders, failure.Fields{Node: other, Peer: n.id, Term: now.term, RaftGroup: name})
	}
	groups.winners[key] = n.id
	return true
}

// logsMixGroups reports whether the terms in the log may be those of any of the groups that the messages show.
func (s *server) logsMixGroups() bool {
	plans, log := &s.found.Groups, &s.file.Log
	return plans.Wire.Several() && !plans.Log.Several() && log.HasTerms() && !log.HasGroups()
}

// GroupLeader implements [observe.GroupLeaders].
func (n *node) GroupLeader(name string) (leader raftdef.NodeID, primary bool) {
	leaders := &n.cluster.loggedGroups.leaders
	if n.cluster.rolesOnWire() {
		leaders = n.cluster.decoder.Leaders()
	}
	return leaders.Of(name)
}
