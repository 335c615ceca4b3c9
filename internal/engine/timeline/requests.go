package timeline

import (
	"slices"
	"time"

	"raftsim/internal/fault"
	"raftsim/internal/model/operator"
	"raftsim/internal/model/script"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// This file asks for membership changes once. A repeated request would repair what an interrupted one has left behind.

// Request is a membership change that one node has been asked for once.
type Request struct {
	At, Target raftdef.NodeID
	// Goal is the standing that Target is to have. Step is the one that the latest request was for, and Before the one
	// that Target had then. A voter joins as a learner first, if the subject has learners.
	Goal, Step, Before operator.Standing

	p *Play
	// fault is the entry of the record that the node's answers count for, or nil.
	fault *fault.Fault
	// boot is the boot of At that was asked, and inFlight is set while its command runs.
	boot     uint32
	inFlight bool
	// open is set while the outcome of Step is unknown, and administered if the nodes do not report their members.
	open, administered bool
	// taken is set after the first step, and abandoned once no further one may be taken.
	taken, abandoned, confirmed bool
}

// Ask starts a joining node, and asks a node once to give it a standing. Nothing is asked of a node that is down.
func (p *Play) Ask(at, target raftdef.NodeID, goal operator.Standing) *Request {
	r := &Request{At: at, Target: target, Goal: goal, p: p, boot: p.World.Boots(at)}
	r.fault, _ = p.World.Faults().Acting()
	if r.fault != nil {
		r.fault.Request = true
	}
	p.membership.requests = append(p.membership.requests, r)
	p.membership.noteMembers()
	if !p.subject.Has(subject.Learners) && goal == operator.Learner {
		r.Goal = operator.Voter
	}
	step := r.Goal
	if goal == operator.NonMember || r.standing() != operator.NonMember {
		r.take(step)
		return r
	}
	if p.subject.Has(subject.Learners) {
		step = operator.Learner
	}
	if n := p.Watch.Node(target); n.Boot == 0 || n.Blank {
		p.World.Faults().Wiped(target) // the wipe was for this join
		p.World.Revive(target)
	}
	p.membership.identify(at, &nodeenv.Change{Join: []raftdef.NodeID{target}}) // it may renew the node's ID
	r.inFlight = true
	p.World.At(p.World.Now()+1, func() { r.take(step) }) // after the boot, which gives the node its identity
	return r
}

// Confirmed reports whether the change is known to be committed.
func (r *Request) Confirmed() bool { return r.confirmed }

// InFlight reports whether the node that was asked has yet to answer.
func (r *Request) InFlight() bool { return r.inFlight && r.reachable() }

// MayBePassedOn reports whether a request can still take effect under another leader. A leader that is asked to leave
// may step down instead of appending an entry, and then keep asking its successors until it restarts.
func MayBePassedOn(r *Request) bool {
	return r.Target == r.At && r.Step == operator.NonMember && r.reachable()
}

func (r *Request) reachable() bool { return r.p.World.Up(r.At) && r.p.World.Boots(r.At) == r.boot }

func (r *Request) standing() operator.Standing {
	return operator.StandingIn(r.p.Watch.Members.Configuration, r.Target)
}

// change returns the current step.
func (r *Request) change() *nodeenv.Change {
	switch ids := []raftdef.NodeID{r.Target}; r.Step {
	case operator.Voter:
		return &nodeenv.Change{Join: ids}
	case operator.Learner:
		return &nodeenv.Change{Learn: ids}
	default:
		return &nodeenv.Change{Remove: ids}
	}
}

// take makes the request for one step.
func (r *Request) take(step operator.Standing) {
	p := r.p
	r.inFlight = false
	if !r.reachable() {
		return
	}
	server, administered := p.World.Process(r.At).(operator.Administrator)
	if administered && step == operator.Learner && r.standing() == operator.Voter {
		p.Watch.Note("%v stays a voter, because a server file has no command to demote it", r.Target)
		return
	}
	logged := !r.taken && r.fault != nil && r.fault.Text != "" // by the injector
	r.Step, r.Before, r.open, r.taken = step, r.standing(), true, true
	change := r.change()
	if !logged {
		p.Watch.Note("%v is asked once to %v", r.At, change)
	}
	p.Watch.Asked(change)
	p.Watch.ChangeRequested(change)
	if !administered {
		p.membership.identify(r.At, change)
		p.World.Faults().Apply(r.fault, func() { p.World.Reconfigure(r.At, change) })
		r.settle()
		return
	}
	r.administered, r.inFlight = true, true
	r.fault.Answer(r.At, nil) // a command that fails may still have taken effect
	server.Change(r.Target, step, func(err error) {
		r.inFlight = false
		if err == nil && r.open {
			p.World.At(p.World.Now(), r.complete) // once the watch has the new members
		}
	})
}

// settle completes the step if the nodes report it as committed.
func (r *Request) settle() {
	if r.open && !r.administered && r.standing() == r.Step && !r.p.Watch.Members.Configuration.Joint() {
		r.complete()
	}
}

// complete records that the step is committed, which also ends the doubt about earlier requests for its node.
func (r *Request) complete() {
	p := r.p
	p.Watch.ChangeCommitted(r.change())
	for _, other := range p.membership.requests[:slices.Index(p.membership.requests, r)+1] {
		if other.Target == r.Target && other.open {
			other.end(r.Step)
		}
	}
	if r.Step != r.Goal {
		r.promoteAt(p.Watch.Commit, p.World.Now())
	}
}

func (r *Request) end(as operator.Standing) {
	r.open, r.confirmed = false, as == r.Goal
	r.p.contacts = contacts{reconfigured: true}
}

// promoteAt asks for the promotion one heartbeat after the learner has reached an index, so that the leader knows it.
// If nothing shows the learner's log, the time since it was added stands in.
func (r *Request) promoteAt(index raftdef.Index, added time.Duration) {
	p, cluster := r.p, &r.p.Scenario.Cluster
	caughtUp := p.World.Now() >= added+p.caps.Startup+2*cluster.ElectionTimeout.Max
	if n := p.Watch.Node(r.Target); !r.administered {
		caughtUp = n.Up && n.Seen.LastIndex >= index
	} else if s, _ := p.Watch.Wire(r.Target); s.IndexesKnown && !s.AckUnknown {
		caughtUp = s.AckedAt >= added && s.Acked >= index
	}
	p.World.At(p.World.Now()+cluster.Heartbeat, func() {
		switch {
		case r.abandoned || !r.reachable() || r.standing() != operator.Learner:
		case caughtUp:
			r.take(operator.Voter)
		default:
			r.promoteAt(index, added)
		}
	})
}

// Resolve records the standing that the cluster has shown for the node of a request in doubt. via is a running node.
func (r *Request) Resolve(via raftdef.NodeID, as operator.Standing) {
	if server, ok := r.p.World.Process(via).(operator.Administrator); ok {
		server.Resolve(r.Target, as)
		r.end(as)
	}
}

// Doubts returns the requests that may or may not have taken effect, unless the nodes report their members.
func (p *Play) Doubts() (doubts []*Request) {
	for _, r := range p.membership.requests {
		if r.open && r.administered {
			doubts = append(doubts, r)
		}
	}
	return doubts
}

// InDoubt reports whether one of the [Play.Doubts] is about a node.
func (p *Play) InDoubt(id raftdef.NodeID) bool {
	return slices.ContainsFunc(p.Doubts(), func(r *Request) bool { return r.Target == id })
}

// abandonRequests keeps the requests about a node from taking further steps.
func (m *membership) abandonRequests(id raftdef.NodeID) {
	for _, r := range m.requests {
		r.abandoned = r.abandoned || r.Target == id
	}
}

// settleDoubts reports whether the confirmed members can show that a retried change is done. A server first repeats an
// unconfirmed request about one of the change's nodes, and its success ends the doubt about that node.
func (m *membership) settleDoubts(change *nodeenv.Change) bool {
	certain := true
	for _, id := range slices.Concat(change.Join, change.Learn, change.Remove) {
		doubts := slices.DeleteFunc(m.p.Doubts(), func(r *Request) bool { return r.Target != id })
		if len(doubts) == 0 {
			continue
		}
		switch last := doubts[len(doubts)-1]; {
		case last.standing() != last.Step:
			certain = false
		case last.Before != last.Step:
			for _, r := range doubts {
				r.end(last.Step)
			}
		}
	}
	return certain
}

// AskedAbout reports whether a node has been the target of [Play.Ask].
func (p *Play) AskedAbout(id raftdef.NodeID) bool {
	return slices.ContainsFunc(p.membership.requests, func(r *Request) bool { return r.Target == id })
}

// Wipe crashes a node and erases its disk.
func (p *Play) Wipe(id raftdef.NodeID) { p.timeline.wipe(id) }

// bindAsked picks the node at which an entry makes its request, if it has once_at.
func (t *timeline) bindAsked(e *entry) bool {
	if e.OnceAt == nil {
		return true
	}
	ids, ok := t.p.bind(e.site()+", asked node", upNode).group(e.OnceAt)
	if ok && len(ids) > 0 {
		e.asked = ids[0]
	}
	return ok && len(ids) > 0
}

// askOnce executes an entry with once_at. It has its effect if the node accepts the request, whatever follows.
func (t *timeline) askOnce(e *entry) {
	p := t.p
	t.note(e, "%s %v, once at %v", e.Action.Verb(), e.nodes, e.asked)
	e.ignored = p.caps.Cluster.Members.AmidFaults(e.Action).Reason
	if !p.World.Up(e.asked) {
		e.ignored = e.asked.String() + " was down"
	}
	if e.ignored != "" {
		return
	}
	e.fault.Request = true
	for _, id := range e.nodes {
		switch j, joins := e.Action.(script.Join); {
		case j.Learner:
			p.Ask(e.asked, id, operator.Learner)
		case joins:
			p.Ask(e.asked, id, operator.Voter)
		case e.Action.Verb() == script.Remove{}.Verb():
			p.Ask(e.asked, id, operator.NonMember)
		default:
			p.World.Transfer(e.asked, id)
		}
	}
}
