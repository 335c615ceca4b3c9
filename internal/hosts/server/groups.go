package server

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"raftsim/internal/failure"
	"raftsim/internal/hosts/server/tap"
	"raftsim/internal/util/printable"
	"raftsim/internal/wire"
	"raftsim/internal/wire/group"
	"raftsim/internal/wire/mapping"
	"raftsim/raft"
)

// This file handles servers that run several Raft groups.

// mainProcess names the group of the log lines that a host's own command prints.
const mainProcess = "main"

// groupPlans say how the messages and the log lines of a run are assigned to groups.
type groupPlans struct {
	Wire, Log group.Plan
	// PartialPrimary is set if some nodes take no part in the primary group.
	PartialPrimary bool
}

// groupSurvey is the evidence for groups in a start-up check that has no plans yet.
type groupSurvey struct {
	census group.Census
	// logged holds the groups whose lines have matched log.leader.
	logged map[string]bool
}

// checkGroups runs the start-up check. If its messages show several groups, the check has measured a mixture of them,
// so it is repeated with only the primary group in view.
func (s *survey) checkGroups(initial findings) (findings, error) {
	assumed, groups := initial, &groupSurvey{logged: map[string]bool{}}
	assumed.groups = groups
	found, err := s.desc.check(s.ctx, assumed)
	found.groups = nil
	if s.ctx.Err() != nil {
		return found, err
	}
	plans, planErr := s.desc.planGroups(groups)
	if planErr != nil {
		return found, errors.Join(planErr, err)
	}
	if plans.Wire.Several() {
		initial.Groups, initial.outdatedProto = plans, found.outdatedProto
		found, err = s.desc.check(s.ctx, initial)
	}
	found.Groups = plans
	found.noteGroups("messages", plans.Wire)
	found.noteGroups("log lines", plans.Log)
	return found, err
}

func (s *description) planGroups(survey *groupSurvey) (plans groupPlans, err error) {
	if s.file.Wire.FieldNames()["group"] != "none" {
		if plans.Wire, err = survey.census.Plan(); err != nil {
			return plans, fmt.Errorf("%s is not checked: without faults, %w; name the field that tells them apart with "+
				"`wire.fields: {group: NAME}`, or write `group: none` if there is only one", s.file.Name.Text, err)
		}
	}
	if names := slices.Sorted(maps.Keys(survey.logged)); len(names) > 0 {
		plans.Log = group.Plan{Primary: names[0], Others: names[1:], Fixed: !s.file.Log.HasGroups()}
		prefer(&plans.Log, mainProcess)
		prefer(&plans.Log, plans.Wire.Primary)
	}
	if wanted := s.file.PrimaryGroup; wanted.Text != "" {
		onWire, inLog := prefer(&plans.Wire, wanted.Text), prefer(&plans.Log, wanted.Text)
		if !onWire && !inLog {
			return plans, fmt.Errorf("primary_group (line %d) is %q, but the groups of %s are [%s]", wanted.Line,
				wanted.Text, s.file.Name.Text, listGroups(plans.Wire, plans.Log))
		}
		plans.Wire.Fixed, plans.Log.Fixed = plans.Wire.Fixed || onWire, plans.Log.Fixed || inLog
	}
	plans.PartialPrimary = plans.Wire.Several() &&
		survey.census.Nodes(&plans.Wire, plans.Wire.Primary) < s.file.StartupNodes()
	return plans, nil
}

// prefer makes a group the primary, and reports whether the plan has it.
func prefer(p *group.Plan, name string) bool {
	if i := slices.Index(p.Others, name); i >= 0 {
		p.Primary, p.Others[i] = name, p.Primary
		slices.Sort(p.Others)
	}
	return p.Primary == name
}

func listGroups(plans ...group.Plan) string {
	const shown = 8
	var names []string
	for _, p := range plans {
		if p.Primary != "" {
			names = append(append(names, p.Primary), p.Others...)
		}
	}
	if len(names) > shown {
		names = append(names[:shown], "...")
	}
	return printable.Line(strings.Join(names, ", "))
}

func (f *findings) noteGroups(source string, p group.Plan) {
	if p.ByPort {
		source = "ports"
	}
	if p.Several() {
		f.notef("the %s show %d Raft groups, which are checked separately: %s; roles, counts and leader refer to the first",
			source, 1+len(p.Others), listGroups(p))
	}
	if p.IgnoreField {
		f.notef("the field that seems to name a Raft group is ignored: each node sends a value of its own")
	}
}

// groupRouter returns the function that assigns the messages of one run to groups, or nil while groups are unknown.
func (s *server) groupRouter() func(mapping.Link, *wire.Message) error {
	if s.found.groups != nil || s.surveying {
		return nil
	}
	router := &group.Router{Plan: s.found.Groups.Wire}
	return func(link mapping.Link, m *wire.Message) error { return router.Route(link.Port, m) }
}

// countGroups returns the function that adds the messages of the start-up check to the census, or nil.
func (d *trial) countGroups() func(*wire.Message, raft.NodeID, uint16) {
	survey := d.found.groups
	if survey == nil {
		return nil
	}
	return func(m *wire.Message, listener raft.NodeID, port uint16) {
		survey.census.Add(m, listener, port, d.cluster.requests)
	}
}

// loggedGroups is the state of the groups that only log lines show.
type loggedGroups struct {
	router  *group.Router
	leaders tap.Leaders
	// winners holds the leader of each group and term.
	winners map[groupTerm]raft.NodeID
}

type groupTerm struct {
	name string
	term raft.Term
}

// logsSecondary handles a line that has matched a role pattern, if it is about a secondary group. The group is the one
// that the pattern has captured, or else the process that printed the line.
func (n *node) logsSecondary(d *daemon, captured string, now state) bool {
	name, groups := cmp.Or(captured, d.name, mainProcess), &n.cluster.loggedGroups
	if survey := n.server.found.groups; survey != nil {
		if now.role == raft.Leader {
			survey.logged[name] = true
		}
		return false
	}
	if groups.router == nil {
		groups.router, groups.winners = &group.Router{Plan: n.server.found.Groups.Log}, map[groupTerm]raft.NodeID{}
	}
	primary := groups.router.Primary
	runsPrimary := primary == mainProcess && d.host.spec.Command != nil || d.host.spec.Processes[primary] != nil
	if captured == "" && !runsPrimary || groups.router.IsPrimary(name) {
		groups.leaders.SetPrimary(name)
		return false
	}
	if now.role != raft.Leader {
		return true
	}
	groups.leaders.Elected(name, n.id, now.term)
	key := groupTerm{name, now.term}
	if other := groups.winners[key]; other != raft.None && other != n.id && n.file.Log.HasTerms() &&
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
func (n *node) GroupLeader(name string) (leader raft.NodeID, primary bool) {
	leaders := &n.cluster.loggedGroups.leaders
	if n.cluster.rolesOnWire() {
		leaders = n.cluster.decoder.Leaders()
	}
	return leaders.Of(name)
}
