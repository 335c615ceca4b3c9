package provoke

import (
	"fmt"
	"slices"

	"raftsim/internal/engine/observe"
	"raftsim/internal/engine/timeline"
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/operator"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/raft"
	"raftsim/scenarios/subject"
)

// This file makes an operator's requests. Each is made once, and its outcome is unknown until the cluster shows it.

// operation is a kind of request.
type operation int

const (
	// opJoin adds a voter. A subject with learners adds a learner, and promotes it once it has caught up.
	opJoin operation = iota
	opLearn
	opPromote
	opRemove
	opTransfer
)

// operationGap returns the reason why a subject cannot be asked for an operation amid faults, or the zero Gap.
func operationGap(under *subject.Subject, caps capability.Set, op operation) capability.Gap {
	lacks := func(what, key string) capability.Gap {
		gap := capability.Gap{Reason: "the subject has no " + what}
		if caps.Has(capability.ServerFile) {
			gap = capability.Gap{Reason: "the server file has no " + key, Remedy: "set " + key + " in the server file"}
		}
		return gap
	}
	switch {
	case op == opTransfer && !under.Has(subject.Transfer):
		return lacks("leadership transfers", "members.transfer")
	case op == opTransfer:
		return capability.Gap{}
	case !under.Has(subject.Membership):
		return lacks("membership changes", "members")
	case !caps.HasAny(capability.Logs | capability.Operated):
		return caps.Need(capability.Logs)
	case caps.MaxVoters > 0:
		return capability.Gap{Reason: "the subject chooses its own voters"}
	case op == opRemove:
		return caps.Cluster.Members.AmidFaults(script.Remove{})
	case caps.Cluster.Size > 0:
		return capability.Gap{Reason: "the cluster's size is fixed, so no node can join"}
	case op != opJoin && !under.Has(subject.Learners):
		return lacks("learners", "members.promote")
	}
	return caps.Cluster.Members.AmidFaults(script.Join{})
}

// request is an operation that a node has been asked for.
type request struct {
	// confirmed reports whether the operation is known to have completed.
	confirmed func() bool
	// change is nil for a transfer, and if nothing was asked.
	change *timeline.Request
	from   mark
	// resolved is set once the outcome of a change is known.
	resolved bool
}

// membership is the driver's record of its requests.
type membership struct {
	changes []*request
	// muted holds the vote requests of the nodes in silenced, or is nil.
	muted    *hold
	silenced []raft.NodeID
}

// ask asks a node once for an operation, and does not wait. A server that joins again gets an empty disk, unless it is
// declared to tolerate the reuse of its ID.
func (d *driver) ask(op operation, at, target raft.NodeID) *request {
	r := &request{confirmed: func() bool { return false }, from: d.trace.mark()}
	if d.over || at == raft.None || target == raft.None || !d.world.Up(at) {
		return r
	}
	goal, verb, wish := operator.Voter, "join", "make %v a voter"
	switch op {
	case opTransfer:
		f := d.open("transfer", fmt.Sprintf("%v is asked once to transfer its leadership to %v", at, target), at)
		f.Request = true
		d.inject(f, func() { d.world.Transfer(at, target) })
		led := false
		r.confirmed = func() bool {
			led = led || d.leader() == target
			return led
		}
		return r
	case opLearn:
		goal, wish = operator.Learner, "make %v a learner"
	case opRemove:
		goal, verb, wish = operator.NonMember, "remove", "remove %v"
	case opJoin, opPromote:
	}
	if op != opRemove && slices.Contains(nonMembers(d), target) {
		if d.watch.Capabilities().Has(capability.Operated) && !d.Subject.Survives(subject.FaultReusedID) {
			d.wipe(target)
		}
		d.pace(evenClock, target)
		mute(d, without(nonMembers(d), target))
	}
	f := d.open(verb, fmt.Sprintf("%v is asked once to %s", at, fmt.Sprintf(wish, target)), at)
	d.inject(f, func() { r.change = d.Play.Ask(at, target, goal) })
	r.confirmed = r.change.Confirmed
	d.members.changes = append(d.members.changes, r)
	return r
}

// Changes returns the requests for membership changes so far.
func (d *driver) Changes() []*request { return d.members.changes }

// wipe erases the disk of a non-member.
func (d *driver) wipe(id raft.NodeID) {
	if !d.over && !d.watch.Node(id).Blank {
		d.inject(d.open("wipe", fmt.Sprintf("the disk of %v is erased", id), id), func() { d.Play.Wipe(id) })
		d.trace.Forget(id)
	}
}

// spare returns a node that has never run and can join, or raft.None; see [script.Recruiter].
func (d *driver) spare() raft.NodeID {
	for _, n := range d.watch.Nodes() {
		if int(n.ID) > d.cluster.Nodes && n.Boot == 0 && !d.Play.AskedAbout(n.ID) && d.watch.Members.Find(n.ID) == nil {
			return n.ID
		}
	}
	return raft.None
}

// participants returns the voters, and all other nodes that a request has started or removed.
func (d *driver) participants() []raft.NodeID {
	ids := d.voters()
	for _, n := range d.watch.Nodes() {
		if n.Boot > 0 && d.Play.AskedAbout(n.ID) && !slices.Contains(ids, n.ID) {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// nonMembers returns the participants that are certainly no members: removed nodes, and nodes that were not added.
func nonMembers(d *driver) []raft.NodeID {
	return slices.DeleteFunc(d.participants(), func(id raft.NodeID) bool {
		return d.watch.Members.Find(id) != nil || d.Play.InDoubt(id) ||
			slices.ContainsFunc(d.watch.Nodes(), func(n *observe.Node) bool {
				c := n.Configuration()
				return c != nil && n.Seen.ConfigurationIndex > d.watch.Members.Index && c.Member(id)
			})
	})
}

// mute holds the vote requests of some nodes, in place of those that were held before.
func mute(d *driver, ids []raft.NodeID) {
	if slices.Equal(ids, d.members.silenced) {
		return
	}
	previous := d.members.muted
	d.members.muted, d.members.silenced = nil, ids
	if len(ids) > 0 && !d.over {
		links := func(from, _ raft.NodeID) bool { return slices.Contains(ids, from) }
		d.members.muted = d.holdLinks("vote requests from "+failure.List(ids)+" are held", links, kinds(wire.Vote))
		d.holds = d.holds[:len(d.holds)-1] // it outlasts the faults
	}
	d.release(previous)
}

// quietNonMembers stands in for the operator who stops a removed node, which may otherwise depose every leader (Raft
// dissertation §4.2.3). The node stays up to answer a leader that wrongly counts on it. A former leader's clock keeps
// its pace, because it may hold a lease.
func quietNonMembers(d *driver) {
	ids := nonMembers(d)
	mute(d, ids)
	for _, id := range without(d.participants(), d.voters()...) {
		if slices.Contains(ids, id) && !d.trace.Node(id).leading() {
			d.crawl(id)
		} else {
			d.pace(evenClock, id)
		}
	}
}

// makeLeader makes a voter the leader of a healed cluster, and reports whether it succeeded.
func (d *driver) makeLeader(id raft.NodeID) bool {
	d.wait(0) // for the boots of nodes that have just been restarted
	for range attempts {
		d.endFaults()
		old := d.commit(d.running(), 1)
		if old == id || old == raft.None || !d.readsMessages() {
			return old == id
		}
		d.followed(old, just(id))
		switch rest := without(d.running(), old); {
		case len(rest) >= d.majority():
			d.split(rest)
			d.elect(id, rest)
		case d.allows(subject.FaultCrash): // the old leader's vote is needed
			d.crash(old)
			d.restart(old)
			d.elect(id, d.voters())
		}
	}
	d.endFaults()
	return d.commit(d.running(), 1) == id
}
