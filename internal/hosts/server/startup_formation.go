package server

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"raftsim/internal/hosts/serverfile"
	"raftsim/raft"
)

// This file decides whether the nodes of a start-up check are one cluster. A client cannot tell: one node serves it.

// separation describes a trial whose nodes have not formed one cluster.
type separation struct {
	founder raft.NodeID
	// asked is set if a node outside the cluster has tried to reach another.
	asked bool
	// scripts names the services that may be meant to add the nodes.
	scripts []string
	// soloists lists the other nodes that have led a cluster of their own.
	soloists []raft.NodeID
	// certain is set unless the nodes may never have been meant to join, and serves if the client has worked.
	certain, serves bool
	// ended is set if a node has exited or does not listen, so that no request can add it.
	ended bool
	// local is set if the founder has a port that is open only at localhost.
	local bool
	// joined is set if the cluster did form, but the trial's client had written to a node before that.
	joined bool
}

func (u *trial) formation() *formation { return &u.cluster.formation }

// mayJoin reports whether the trial has to see a cluster form. A workload's first command may do that in each run.
func (u *trial) mayJoin() bool {
	return u.cluster != nil &&
		(u.found.Joins.grows() || u.server.desc.plan == nil && !u.found.Apart && !u.formation().elects)
}

// awaitsMembers reports whether a node that may still join is missing.
func (u *trial) awaitsMembers() bool {
	if !u.mayJoin() || u.formation().complete() {
		return false
	}
	return u.file.Nodes != nil || u.file.Services != nil || u.expectsJoins()
}

// expectsJoins reports whether there is evidence of a Raft that each node has to be part of.
func (u *trial) expectsJoins() bool {
	f, members := u.formation(), &u.file.Members
	return u.found.Joins.grows() || f.firstLeader != raft.None || members.Add != nil || members.FirstStartArgs != nil ||
		u.linksLibrary() || u.writtenApart() && f.nodes[f.founder()].own != nil
}

// writtenApart reports whether a node besides the founder has served the client alone. A log line proves less: two
// nodes that log a leadership may also be a violation, which is for the scenarios to report.
func (u *trial) writtenApart() bool {
	f := u.formation()
	return slices.ContainsFunc(u.soloists(), func(id raft.NodeID) bool { return len(f.nodes[id].own.Keys) > 0 })
}

func (u *trial) soloists() []raft.NodeID {
	f := u.formation()
	return f.initial(func(id raft.NodeID) bool { return id != f.founder() && f.nodes[id].own != nil })
}

// separation returns nil if the nodes are one cluster, or have known their members from the start.
func (u *trial) separation() *separation {
	if !u.mayJoin() {
		return nil
	}
	f := u.formation()
	missing := f.missing()
	if missing == nil {
		return nil
	}
	s := &separation{founder: f.founder(), soloists: u.soloists(), certain: u.expectsJoins(), serves: u.servedAt > 0}
	s.ended = u.world.Stopped() || u.watchdog.stuck || u.silentNode() != nil
	if n := u.cluster.nodes[s.founder]; n != nil {
		s.local = slices.ContainsFunc(n.machine.Kernel.Listening(), func(port uint16) bool {
			return !n.machine.Kernel.Accepts(netip.AddrPortFrom(n.main.spec.Addr, port))
		})
	}
	for _, id := range missing {
		s.asked = s.asked || f.nodes[id].asked != raft.None || len(u.cluster.nodes[id].machine.Kernel.Refused()) > 0
	}
	for _, h := range u.hosts() {
		needed := h.awaited(serverfile.Started) || h.awaited(serverfile.Healthy) || h.awaited(serverfile.Completed)
		if h.node == nil && !needed && len(h.machine.Kernel.Listening()) == 0 {
			s.scripts = append(s.scripts, h.spec.Name)
		}
	}
	return s
}

// checkFormed ends the start of a cluster whose client works. It records how the cluster has formed.
func (u *trial) checkFormed() error {
	if s := u.separation(); s != nil {
		if !s.certain && (!s.asked || u.file.Nodes == nil) {
			return nil
		}
		return u.unformed()
	}
	f, plan := u.formation(), &u.found.Joins
	late := f.initial(func(id raft.NodeID) bool { return f.nodes[id].firstBurst > u.servedAt })
	if !u.mayJoin() || u.stopwatch.nodes == 1 || !plan.grows() && f.firstLeader == raft.None && late == nil {
		return nil
	}
	if !plan.grows() && u.writtenApart() {
		err := u.withLog(errors.New("the client has written to a node before it had joined"))
		err.separation = &separation{founder: f.founder(), soloists: u.soloists(), joined: true}
		return err
	}
	if u.file.Members.Form.Text != "" && !f.elects && f.firstLeader != raft.None && f.firstLeader != plan.Founder {
		err := u.withLog(fmt.Errorf("%v was started first, but %v has founded the cluster; remove members.form",
			plan.Founder, f.firstLeader))
		err.separation = &separation{founder: f.firstLeader}
		return err
	}
	plan.Founder, plan.Took = f.founder(), f.formedAt()
	if plan.staged() {
		plan.Delay = max(plan.Delay, u.cluster.admission.election())
	}
	u.servedAt = max(u.servedAt, plan.Took)
	if soloists := u.soloists(); soloists != nil {
		u.found.Soloists = soloists
	}
	return nil
}

// formedAt returns when the last initial node had joined.
func (f *formation) formedAt() (at time.Duration) {
	for _, id := range f.initial(f.reached) {
		a := &f.nodes[id]
		at = max(at, cmp.Or(a.ackedAt, a.reachedAt, a.lastBurst)+joinSettle, f.cluster.admission.nodes[id].promotedAt)
	}
	return at
}

// fitJoins adapts the plan to the timeouts that have been measured since the cluster formed.
func (u *trial) fitJoins() {
	switch plan, election := &u.found.Joins, u.cluster.admission.election(); {
	case plan.staged():
		plan.Took += max(election-plan.Delay, 0)
	case u.wonRace():
		plan.LateNodes, plan.Took = true, election+time.Duration(u.stopwatch.nodes-1)*plan.Took
	}
}

// wonRace reports whether a node's only request to join has come at a time at which, with another seed, the founder
// would not have been elected yet.
func (u *trial) wonRace() bool {
	f := u.formation()
	return u.found.Joins.grows() && f.initial(func(id raft.NodeID) bool {
		a := &f.nodes[id]
		return id != f.founder() && a.asked != raft.None && a.earlyBursts <= 1 &&
			a.reachedAt > u.found.Timing.ElectionMin && a.reachedAt < u.found.Timing.ElectionMax+joinSettle
	}) != nil
}

// unformed returns the error for nodes that run, but are not one cluster.
func (u *trial) unformed() error {
	f, details := u.formation(), ""
	suspect := u.cluster.nodes[append(f.outsiders(), f.founder())[0]]
	output := lastOutput(suspect.main.spec.Name, suspect.machine.Output())
	if f.nodes[suspect.id].own != nil { // it shows only an election
		output = ""
	}
	for id, e := range u.cluster.admission.nodes {
		if e.failure != nil {
			details += fmt.Sprintf("; the request for n%d: %v", id, e.failure)
		}
	}
	err := u.withLog(fmt.Errorf("the nodes of %s have not formed one cluster after %v: %s%s%s%s", u.file.Name.Text,
		u.world.Now().Round(time.Second), f.describe(), details, u.obstacles(), output))
	err.cause = errors.New(f.describe() + details)
	return err
}
