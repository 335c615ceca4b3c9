package driver

import (
	"fmt"
	"slices"

	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/observe"
	"raftsim/internal/engine/timeline"
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/operator"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// This file makes an operator's requests. Each is made once, and its outcome is unknown until the cluster shows it.

// Operation is a kind of request.
type Operation int

const (
	// OpJoin adds a voter. A subject with learners adds a learner, and promotes it once it has caught up.
	OpJoin Operation = iota
	OpLearn
	OpPromote
	OpRemove
	OpTransfer
)

// OperationGap returns the reason why a subject cannot be asked for an operation amid faults, or the zero Gap.
func OperationGap(under *subject.Subject, caps capability.Set, op Operation) capability.Gap {
	lacks := func(what, key string) capability.Gap {
		gap := capability.Gap{Reason: "the subject has no " + what}
		if caps.Has(capability.ServerFile) && !caps.Has(capability.Harnessed) {
			gap = capability.Gap{Reason: "the server file has no " + key, Remedy: "set " + key + " in the server file"}
		}
		return gap
	}
	switch {
	case op == OpTransfer && !under.Has(subject.Transfer):
		return lacks("leadership transfers", "members.transfer")
	case op == OpTransfer:
		return capability.Gap{}
	case !under.Has(subject.Membership):
		return lacks("membership changes", "members")
	case !caps.HasAny(capability.Logs | capability.Operated):
		return caps.Need(capability.Logs)
	case caps.MaxVoters > 0:
		return capability.Gap{Reason: "the subject chooses its own voters"}
	case op == OpRemove:
		return caps.Cluster.Members.AmidFaults(script.Remove{})
	case caps.Cluster.Size > 0:
		return capability.Gap{Reason: "the cluster's size is fixed, so no node can join"}
	case op != OpJoin && !under.Has(subject.Learners):
		return lacks("learners", "members.promote")
	}
	return caps.Cluster.Members.AmidFaults(script.Join{})
}

// Request is an operation that a node has been asked for.
type Request struct {
	// Confirmed reports whether the operation is known to have completed.
	Confirmed func() bool
	// Change is nil for a transfer, and if nothing was asked.
	Change *timeline.Request
	From   trace.Mark
	// resolved is set once the outcome of a change is known.
	resolved bool
}

// membership is the driver's record of its requests.
type membership struct {
	changes []*Request
	// muted holds the vote requests of the nodes in silenced, or is nil.
	muted    *Hold
	silenced []raftdef.NodeID
}

// Ask asks a node once for an operation, and does not wait. A server that joins again gets an empty disk, unless it is
// declared to tolerate the reuse of its ID.
func (d *Driver) Ask(op Operation, at, target raftdef.NodeID) *Request {
	return d.ask(op, at, target, d.WipesJoiners())
}

// WipesJoiners reports whether [Driver.Ask] erases the disk of a node that joins again.
func (d *Driver) WipesJoiners() bool {
	return d.watch.Capabilities().Has(capability.Operated) && !d.Subject.Survives(subject.FaultReusedID)
}

// AskToResume asks for the join of a node that has never been a member, and leaves its disk alone.
func (d *Driver) AskToResume(at, target raftdef.NodeID) *Request {
	return d.ask(OpJoin, at, target, false)
}

func (d *Driver) ask(op Operation, at, target raftdef.NodeID, wipes bool) *Request {
	r := &Request{Confirmed: func() bool { return false }, From: d.trace.Mark()}
	if d.over || at == raftdef.None || target == raftdef.None || !d.world.Up(at) {
		return r
	}
	goal, verb, wish := operator.Voter, "join", "make %v a voter"
	switch op {
	case OpTransfer:
		f := d.Open("transfer", fmt.Sprintf("%v is asked once to transfer its leadership to %v", at, target), at)
		f.Request = true
		d.Inject(f, func() { d.world.Transfer(at, target) })
		led := false
		r.Confirmed = func() bool {
			led = led || d.Leader() == target
			return led
		}
		return r
	case OpLearn:
		goal, wish = operator.Learner, "make %v a learner"
	case OpRemove:
		goal, verb, wish = operator.NonMember, "remove", "remove %v"
	case OpJoin, OpPromote:
	}
	if op != OpRemove && slices.Contains(nonMembers(d), target) {
		if wipes {
			d.Wipe(target)
		}
		d.Pace(EvenClock, target)
		mute(d, nodeset.Without(nonMembers(d), target))
	}
	f := d.Open(verb, fmt.Sprintf("%v is asked once to %s", at, fmt.Sprintf(wish, target)), at)
	d.Inject(f, func() { r.Change = d.Play.Ask(at, target, goal) })
	r.Confirmed = r.Change.Confirmed
	d.members.changes = append(d.members.changes, r)
	return r
}

// Changes returns the requests for membership changes so far.
func (d *Driver) Changes() []*Request { return d.members.changes }

// Wipe erases the disk of a non-member.
func (d *Driver) Wipe(id raftdef.NodeID) {
	if !d.over && !d.watch.Node(id).Blank {
		d.Inject(d.Open("wipe", fmt.Sprintf("the disk of %v is erased", id), id), func() { d.Play.Wipe(id) })
		d.trace.Forget(id)
	}
}

// Spare returns a node that has never run and can join, or raftdef.None; see [script.Recruiter].
func (d *Driver) Spare() raftdef.NodeID {
	for _, n := range d.watch.Nodes() {
		if int(n.ID) > d.cluster.Nodes && n.Boot == 0 && !d.Play.AskedAbout(n.ID) && d.watch.Members.Find(n.ID) == nil {
			return n.ID
		}
	}
	return raftdef.None
}

// Participants returns the voters, and all other nodes that a request has started or removed.
func (d *Driver) Participants() []raftdef.NodeID {
	ids := d.Voters()
	for _, n := range d.watch.Nodes() {
		if n.Boot > 0 && d.Play.AskedAbout(n.ID) && !slices.Contains(ids, n.ID) {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// nonMembers returns the participants that are certainly no members: removed nodes, and nodes that were not added.
func nonMembers(d *Driver) []raftdef.NodeID {
	return slices.DeleteFunc(d.Participants(), func(id raftdef.NodeID) bool {
		return d.watch.Members.Find(id) != nil || d.Play.InDoubt(id) ||
			slices.ContainsFunc(d.watch.Nodes(), func(n *observe.Node) bool {
				c := n.Configuration()
				return c != nil && n.Seen.ConfigurationIndex > d.watch.Members.Index && c.Member(id)
			})
	})
}

// mute holds the vote requests of some nodes, in place of those that were held before.
func mute(d *Driver, ids []raftdef.NodeID) {
	if slices.Equal(ids, d.members.silenced) {
		return
	}
	previous := d.members.muted
	d.members.muted, d.members.silenced = nil, ids
	if len(ids) > 0 && !d.over {
		links := func(from, _ raftdef.NodeID) bool { return slices.Contains(ids, from) }
		d.members.muted = d.holdLinks("vote requests from "+failure.List(ids)+" are held", links, trace.Kinds(wire.Vote))
		d.holds = d.holds[:len(d.holds)-1] // it outlasts the faults
	}
	d.Release(previous)
}

// quietNonMembers stands in for the operator who stops a removed node, which may otherwise depose every leader (Raft
// dissertation §4.2.3). The node stays up to answer a leader that wrongly counts on it. A former leader's clock keeps
// its pace, because it may hold a lease.
func quietNonMembers(d *Driver) {
	ids := nonMembers(d)
	mute(d, ids)
	for _, id := range nodeset.Without(d.Participants(), d.Voters()...) {
		if slices.Contains(ids, id) && !d.trace.Node(id).Leading() {
			d.Crawl(id)
		} else {
			d.Pace(EvenClock, id)
		}
	}
}
