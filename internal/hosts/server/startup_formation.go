package server

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"raftsim/internal/hosts/serverfile"
	"raftsim/raft/raftdef"
)

// This file decides whether the nodes of a start-up check are one cluster. A client cannot tell: one node serves it.

// Separation describes a trial whose nodes have not formed one cluster.
type Separation struct {
	Founder raftdef.NodeID
	// Asked is set if a node outside the cluster has tried to reach another.
	Asked bool
	// Scripts names the services that may be meant to add the nodes.
	Scripts []string
	// Soloists lists the other nodes that have led a cluster of their own.
	Soloists []raftdef.NodeID
	// Certain is set unless the nodes may never have been meant to join, and Serves if the client has worked.
	Certain, Serves bool
	// Ended is set if a node has exited or does not listen, so that no request can add it.
	Ended bool
	// Local is set if the founder has a port that is open only at localhost.
	Local bool
	// Joined is set if the cluster did form, but the trial's client had written to a node before that.
	Joined bool
}

func (u *TrialCluster) formation() *formation { return &u.cluster.formation }

// mayJoin reports whether the trial has to see a cluster form. A workload's first command may do that in each run.
func (u *TrialCluster) mayJoin() bool {
	return u.cluster != nil &&
		(u.found.Joins.Grows() || u.server.desc.plan == nil && !u.found.Apart && !u.formation().elects)
}

// AwaitsMembers reports whether a node that may still join is missing.
func (u *TrialCluster) AwaitsMembers() bool {
	if !u.mayJoin() || u.formation().complete() {
		return false
	}
	return u.file.Nodes != nil || u.file.Services != nil || u.expectsJoins()
}

// expectsJoins reports whether there is evidence of a Raft that each node has to be part of.
func (u *TrialCluster) expectsJoins() bool {
	f, members := u.formation(), &u.file.Members
	return u.found.Joins.Grows() || f.firstLeader != raftdef.None || members.Add != nil || members.FirstStartArgs != nil ||
		u.linksLibrary() || u.writtenApart() && f.nodes[f.founder()].own != nil
}

// writtenApart reports whether a node besides the founder has served the client alone. A log line proves less: two
// nodes that log a leadership may also be a violation, which is for the scenarios to report.
func (u *TrialCluster) writtenApart() bool {
	f := u.formation()
	return slices.ContainsFunc(u.soloists(), func(id raftdef.NodeID) bool { return len(f.nodes[id].own.Keys) > 0 })
}

func (u *TrialCluster) soloists() []raftdef.NodeID {
	f := u.formation()
	return f.initial(func(id raftdef.NodeID) bool { return id != f.founder() && f.nodes[id].own != nil })
}

// Separation returns nil if the nodes are one cluster, or have known their members from the start. serves says that the
// client has worked, and stuck that the simulation makes no progress.
func (u *TrialCluster) Separation(serves, stuck bool) *Separation {
	if !u.mayJoin() {
		return nil
	}
	f := u.formation()
	missing := f.missing()
	if missing == nil {
		return nil
	}
	s := &Separation{Founder: f.founder(), Soloists: u.soloists(), Certain: u.expectsJoins(), Serves: serves}
	s.Ended = u.world.Stopped() || stuck || u.SilentNode() != nil
	if n := u.cluster.nodes[s.Founder]; n != nil {
		s.Local = slices.ContainsFunc(n.machine.Kernel.Listening(), func(port uint16) bool {
			return !n.machine.Kernel.Accepts(netip.AddrPortFrom(n.main.spec.Addr, port))
		})
	}
	for _, id := range missing {
		s.Asked = s.Asked || f.nodes[id].asked != raftdef.None || u.refusedElsewhere(u.cluster.nodes[id].main)
	}
	for _, h := range u.hosts() {
		needed := h.awaited(serverfile.Started) || h.awaited(serverfile.Healthy) || h.awaited(serverfile.Completed)
		if h.node == nil && !needed && len(h.machine.Kernel.Listening()) == 0 {
			s.Scripts = append(s.Scripts, h.spec.Name)
		}
	}
	return s
}

// refusedElsewhere reports whether a host was refused at a port other than its own. raftsim's client connects from the
// node's host, and may do so before the server listens.
func (u *TrialCluster) refusedElsewhere(h *host) bool {
	return slices.ContainsFunc(h.machine.Kernel.Refused(), func(a netip.AddrPort) bool {
		return cmp.Or(u.hostAt(a.Addr()), h) != h || !slices.Contains(h.machine.Kernel.Listening(), a.Port())
	})
}

// RecordFormation records how a cluster has formed whose client first worked at servedAt. If it has to be formed in
// another way, the result is the separation and an error.
func (u *TrialCluster) RecordFormation(servedAt time.Duration) (*Separation, error) {
	f, plan := u.formation(), &u.found.Joins
	late := f.initial(func(id raftdef.NodeID) bool { return f.nodes[id].firstBurst > servedAt })
	if !u.mayJoin() || u.file.StartupNodes() == 1 || !plan.Grows() && f.firstLeader == raftdef.None && late == nil {
		return nil, nil
	}
	if !plan.Grows() && u.writtenApart() {
		return &Separation{Founder: f.founder(), Soloists: u.soloists(), Joined: true},
			errors.New("the client has written to a node before it had joined")
	}
	if u.file.Members.Form.Text != "" && !f.elects && f.firstLeader != raftdef.None && f.firstLeader != plan.Founder {
		return &Separation{Founder: f.firstLeader}, fmt.Errorf(
			"%v was started first, but %v has founded the cluster; remove members.form", plan.Founder, f.firstLeader)
	}
	plan.Founder, plan.Took = f.founder(), u.FormedAt()
	if plan.staged() {
		plan.Delay = max(plan.Delay, u.cluster.admission.election())
	}
	if soloists := u.soloists(); soloists != nil {
		u.found.Soloists = soloists
	}
	return nil, nil
}

// FormedAt returns when the last initial node had joined.
func (u *TrialCluster) FormedAt() (at time.Duration) {
	f := u.formation()
	for _, id := range f.initial(f.reached) {
		a := &f.nodes[id]
		at = max(at, cmp.Or(a.ackedAt, a.reachedAt, a.lastBurst)+joinSettle, f.cluster.admission.nodes[id].promotedAt)
	}
	return at
}

// FitJoins adapts the plan to the timeouts that have been measured since the cluster formed.
func (u *TrialCluster) FitJoins() {
	switch plan, election := &u.found.Joins, u.cluster.admission.election(); {
	case plan.staged():
		plan.Took += max(election-plan.Delay, 0)
	case u.wonRace():
		plan.LateNodes, plan.Took = true, election+time.Duration(u.file.StartupNodes()-1)*plan.Took
	}
}

// wonRace reports whether a node's only request to join has come at a time at which, with another seed, the founder
// would not have been elected yet.
func (u *TrialCluster) wonRace() bool {
	f := u.formation()
	return u.found.Joins.Grows() && f.initial(func(id raftdef.NodeID) bool {
		a := &f.nodes[id]
		return id != f.founder() && a.asked != raftdef.None && a.earlyBursts <= 1 &&
			a.reachedAt > u.found.Timing.ElectionMin && a.reachedAt < u.found.Timing.ElectionMax+joinSettle
	}) != nil
}

// Formed reports whether clients may begin.
func (u *TrialCluster) Formed() bool { return u.formation().Formed() }

// Admitted reports whether raftsim has brought in all running nodes that the plan leaves to it.
func (u *TrialCluster) Admitted() bool { return u.cluster.admission.finished }

// Election returns the time within which a sole voter elects itself.
func (u *TrialCluster) Election() time.Duration { return u.cluster.admission.election() }

// Outsiders returns the initial nodes that the founder's cluster has not reached.
func (u *TrialCluster) Outsiders() []raftdef.NodeID { return u.formation().outsiders() }

// Reached reports whether a node has been part of the founder's cluster.
func (u *TrialCluster) Reached(id raftdef.NodeID) bool { return u.formation().reached(id) }

// Joined reports whether Raft's messages show that a node has been reached, and has had the time to become a voter.
func (u *TrialCluster) Joined(id raftdef.NodeID) bool {
	return u.formation().onWire() && u.formation().joined(id)
}

// Asked reports whether a node has contacted another before it had received any packet from a node.
func (u *TrialCluster) Asked(id raftdef.NodeID) bool {
	return u.formation().nodes[id].asked != raftdef.None
}

// Unformed says who leads whom, and which requests to join have failed. suspect is the node whose output may explain
// that, or nil.
func (u *TrialCluster) Unformed() (text string, suspect *Node) {
	f := u.formation()
	if id := append(f.outsiders(), f.founder())[0]; f.nodes[id].own == nil { // otherwise it shows only an election
		suspect = u.nodes[id]
	}
	text = f.describe()
	for id, e := range u.cluster.admission.nodes {
		if e.failure != nil {
			text += fmt.Sprintf("; the request for n%d: %v", id, e.failure)
		}
	}
	return text, suspect
}
