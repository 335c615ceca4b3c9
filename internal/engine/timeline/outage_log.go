package timeline

import (
	"slices"

	"raftsim/internal/engine/observe"
	"raftsim/internal/engine/outage"
	"raftsim/internal/fault"
	"raftsim/internal/model/script"
	"raftsim/internal/util/lists"
	"raftsim/raft/raftdef"
)

// outageLog records the course of each unforced outage. Only timeout schedules have one.
type outageLog struct {
	p       *Play
	outages []outage.Outage
	// open is set while the last outage lasts.
	open bool
	// leader is the latest one that a quorum has followed, from elected until lost. leads is set until then.
	leader        outage.Leader
	leads         bool
	elected, lost fault.Moment
	leaders       int
	// seen holds the role and term of each node at the last update, by ID.
	seen []roleInTerm
}

type roleInTerm struct {
	role raftdef.Role
	term raftdef.Term
}

func newOutageLog(p *Play) *outageLog {
	if p.Scenario.Origin != script.FuzzTimeouts {
		return nil
	}
	return &outageLog{p: p, seen: make([]roleInTerm, len(p.Watch.Nodes())+1)}
}

// update is called whenever roles or faults have changed. electors is nil unless an unforced outage is in progress.
func (l *outageLog) update(electors []raftdef.NodeID) {
	l.followLeader()
	if electors != nil && !l.open {
		l.begin(electors)
	}
	l.noteCampaigns()
	if !l.open {
		return
	}
	o := &l.outages[len(l.outages)-1]
	o.Length, l.open = l.p.World.Now()-o.Start, electors != nil
	switch {
	case l.leads:
		o.Successor = l.leader
		o.Settled = o.Settled && (o.Cause != outage.Deposed || o.Successor != o.Former)
	case l.open && o.Cause != outage.Deposed && o.Length <= o.Timing.Round() && !slices.Equal(l.voters(electors), o.Nodes):
		o.Settled = false // the prediction is for other nodes
	}
}

func (l *outageLog) followLeader() {
	id, now := l.p.ReachableLeader(), l.p.World.Faults().Now()
	if id == raftdef.None {
		if l.leads {
			l.leads, l.lost = false, now
		}
		return
	}
	l.leads = true
	if current := (outage.Leader{Node: id, Term: l.p.Watch.Node(id).Seen.Term}); current != l.leader {
		l.leader, l.elected = current, now
		l.leaders++
	}
}

func (l *outageLog) voters(nodes []raftdef.NodeID) []raftdef.NodeID {
	return slices.DeleteFunc(slices.Clone(nodes), func(id raftdef.NodeID) bool { return !l.p.Watch.Members.Voter(id) })
}

func (l *outageLog) begin(electors []raftdef.NodeID) {
	p := l.p
	o := outage.Outage{Start: p.World.Now(), Former: l.leader, Nodes: l.voters(electors)}
	needed := observe.Quorums(p.Watch).Progress(len(p.Watch.Members.Configuration.Voters))
	o.Spare, o.Timing = len(o.Nodes) > needed, observe.ElectionTiming(p.Watch, o.Nodes)
	o.Timing.Delay += LongestSync(p)
	switch {
	case l.leaders == 0 || l.lost.At != o.Start:
	case slices.Contains(electors, l.leader.Node):
		o.Cause = outage.Deposed
	case p.World.Up(l.leader.Node):
		o.Cause = outage.Unreachable
	default:
		o.Cause = outage.Crashed
	}
	o.Settled = o.Cause != outage.Faults && l.settled(&o) && (o.Cause != outage.Deposed || l.shouldHaveLasted(&o.Timing))
	l.outages, l.open = append(l.outages, o), true
}

// settled reports whether no earlier fault or request can account for an outage that begins now.
func (l *outageLog) settled(o *outage.Outage) bool {
	activities := observe.Activities(l.p.Watch)
	requested := slices.ContainsFunc(l.p.World.Faults().All(), func(f *fault.Fault) bool {
		if f.Kind == (script.Transfer{}).Verb() && !f.Open() {
			return f.End.At+o.Timing.Round() > l.elected.At
		}
		effect := script.PropertiesOf(f.Kind).Timers
		return effect == fault.MayCauseElection || effect == fault.ShutsDown
	})
	return !requested && !activities.HandedOverSince(l.elected.Event) && observe.PredictsElections(l.p.Watch) &&
		activities.Recovered(o.Nodes, o.Timing.Timeouts)
}

// shouldHaveLasted reports whether a correct Raft would have kept the leader. A rival may time out before the first
// heartbeat arrives, a node that has just left may have spread a higher term, and a scenario may set a heartbeat
// interval that is too long. A subject's own interval is no such reason.
func (l *outageLog) shouldHaveLasted(t *outage.Timing) bool {
	now, under := l.p.World.Now(), l.p.subject
	recent := slices.ContainsFunc(l.p.World.Faults().All(), func(f *fault.Fault) bool {
		return !script.PropertiesOf(f.Kind).Passive && now-max(f.Start.At, f.End.At) <= t.Heartbeat+3*t.Delay
	})
	keepsUp := t.Heartbeat*3/2+2*t.Delay+t.Tick < t.ElectionMin || under != nil && under.Timing.Fixed()
	return keepsUp && !recent && now-l.elected.At > t.Exchange()
}

func (l *outageLog) noteCampaigns() {
	for _, n := range l.p.Watch.Nodes() {
		was, is := l.seen[n.ID], roleInTerm{n.Seen.Role, n.Seen.Term}
		l.seen[n.ID] = is
		if !l.open || is == was || is.role != raftdef.Candidate && is.role != raftdef.PreCandidate {
			continue
		}
		o := &l.outages[len(l.outages)-1]
		if !l.p.reachesQuorum(n) {
			continue
		}
		if len(o.Elections) == 0 { // by now, the former leader's last entries have arrived
			o.Behind = observe.Behind(l.p.Watch, o.Nodes)
		}
		o.AddCampaign(outage.Campaign{Node: n.ID, At: l.p.World.Now()}, is.role, is.term)
	}
}

// EndOutages stops recording outages, and returns them. It returns nil for a scenario that is no timeout schedule, and
// when it is called again.
func EndOutages(p *Play) *outage.Report {
	l, c := p.outageLog, &p.Scenario.Cluster
	if l == nil {
		return nil
	}
	l.update(nil)
	p.outageLog = nil
	r := &outage.Report{PreVote: c.PreVote, CheckQuorum: c.CheckQuorum, HostDraws: observe.HostDraws(p.Watch)}
	r.Expired = observe.ExpiredTimers(p.Watch)
	if !p.Watch.Hidden() {
		r.Outages, r.Leaders = l.outages, l.leaders
	}
	if observe.OtherQuorums(p.Watch) || observe.OtherTimers(p.Watch) { // the predictions assume neither
		for i := range r.Outages {
			r.Outages[i].Settled = false
		}
	}
	for _, started := range p.Started() {
		if label := p.Scenario.Timeline[started.Entry].Activity; label != "" {
			r.Activities = lists.AppendNew(r.Activities, label)
		}
	}
	return r
}
