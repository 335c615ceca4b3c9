package verdict

import (
	"slices"
	"time"

	"raftsim/internal/engine/progress"
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

// exemptRecentLeader names the passes of `leader: elected` at a moment that shows no leader.
const exemptRecentLeader progress.Exemption = "recent-leader"

// leaderElected checks that a majority follows a leader. A time means that moment. The end is raftsim's choice, and may
// fall into an election on a lossy network, so there a leader counts that was lost within one election timeout.
func (x *expectations) leaderElected(by script.Deadline) {
	r := x.r
	lately := r.scenario.Cluster.ElectionTimeout.Max
	if r.watch.Hidden() {
		x.leaderServes(lately)
		return
	}
	cutOff := x.leaderCutOff(by, lately)
	until, ever := r.watch.LastLed()
	if r.over() {
		return
	}
	if ever && until == r.now() && !cutOff { // a fault that starts at the deadline does not precede it
		if by.End && r.play.ReachableLeader() == raftdef.None {
			r.progress.Exempt(exemptRecentLeader)
		}
		x.met()
		return
	}
	if by.End && ever && !cutOff && r.now()-until <= lately {
		r.progress.Exempt(exemptRecentLeader)
		x.met()
		return
	}
	switch leader := r.watch.Leader(); {
	case leader != raftdef.None:
		r.miss(failure.LeaderIgnored, failure.Fields{Node: leader, Term: r.watch.Node(leader).Seen.Term})
	case ever:
		r.miss(failure.LeaderLost, failure.Fields{From: until})
	default:
		r.miss(failure.NeverLed, failure.Fields{})
	}
}

// leaderCutOff reports whether no leader has been reachable, although the nodes may still be in its term: they stay
// there until a timeout, and for good with PreVote, or while they hear a leader that does not hear them.
func (x *expectations) leaderCutOff(by script.Deadline, lately time.Duration) bool {
	play, now := x.r.play, x.r.now()
	switch {
	case !by.End:
		return play.ReachableLeader() == raftdef.None && play.LeadershipBefore(now).Leader == raftdef.None
	case !play.QuorumConnected():
		return play.Meter().LeaderlessBefore(max(now-lately, x.r.scenario.Duration))
	}
	return play.Meter().LeaderlessBefore(now-lately) && x.staysCutOff()
}

// staysCutOff reports whether the nodes are in the term of a leader that reaches no quorum, and do not replace it.
func (x *expectations) staysCutOff() bool {
	r := x.r
	return r.watch.Led() && r.play.ReachableLeader() == raftdef.None &&
		(!r.play.QuorumConnected() || x.liveness == nil && !r.progress.AwaitLeader())
}

// leaderServes judges by the clients alone whether there is a leader. A client may have asked a node that is down and waited for it first.
func (x *expectations) leaderServes(lately time.Duration) {
	r := x.r
	recently := r.now() - lately - 2*r.scenario.Clients.Timeout
	switch since, waiting := r.watch.Unserved(); {
	case waiting && since < recently && !r.watch.AllAskedSince(recently):
		r.lacksEvidence(script.LeaderPresent, "its nodes do not report their roles, and clients did not try every node")
	case waiting && since < recently:
		r.miss(failure.NoWrite, failure.Fields{From: since})
	case r.watch.Leader() == raftdef.None:
		r.lacksEvidence(script.LeaderPresent, "its nodes do not report their roles, and no write identified a leader")
	case waiting && since < r.now()-min(r.scenario.Clients.Timeout, r.scenario.Cluster.ElectionTimeout.Min):
		// However patient the clients are, an answer older than an election timeout does not show a current leader.
		r.progress.Exempt(exemptRecentLeader)
		x.met()
	default:
		x.met()
	}
}

// leaderWithin counts the terms from an action until a majority follows a leader.
type leaderWithin struct {
	script.LeaderWithin
	// happened says that the action has happened: the last time at `at`, when the highest term was base.
	happened bool
	at       time.Duration
	base     raftdef.Term
	// elected is set once a majority has entered a leader's term since, and met once such a leader has reached a quorum.
	elected, met bool
}

// happened is told of every action that takes place.
func (x *expectations) happened(verb string) {
	for _, l := range x.within {
		if l.Of == verb {
			l.happened, l.elected, l.met = true, false, false
			l.at, l.base = x.r.play.World.Now(), x.r.watch.Term
		}
	}
}

// noLeader schedules the checks of a moment or a window without a leader.
func (x *expectations) noLeader(want script.NoLeader) {
	w := x.r.watch
	check := func() {
		nodes, named := x.chosen(script.LeaderPresent, want.On)
		kind, leader := failure.NotSteppedDown, x.claimant(nodes...)
		led := w.Led() && (want.On == nil || slices.Contains(nodes, w.Leader()))
		if led {
			leader = w.Leader()
		}
		if led && want.On == nil {
			kind = failure.UnwantedLeader
		}
		now, from, to := x.r.now(), want.From, want.To
		if want.To == 0 {
			from, to = now, now
		}
		switch {
		case want.To != 0 && (now < from || now >= to), !named:
		case w.Hidden():
			x.r.cannotTell(script.LeaderPresent, noRoles)
		case led || want.SteppedDown && leader != raftdef.None:
			x.r.miss(kind, failure.Fields{Node: leader, Term: w.Node(leader).Seen.Term, From: from, To: to})
		case want.SteppedDown && !w.Capabilities().Has(capability.Indexes):
			x.r.cannotTell(script.LeaderPresent, "its nodes do not report when they step down")
		default:
			x.met()
		}
	}
	if want.SteppedDown || want.To == 0 {
		x.byOrDuring(want.By, want.From, want.To, check)
	} else {
		x.at(want.From, check)
		x.onLeader = append(x.onLeader, x.bind(check))
	}
	x.requireActivity(script.LeaderPresent, want.From, max(want.To, want.By.At))
	if want.On != nil {
		x.requireChosen(script.LeaderPresent, want.On, script.PeriodOf(want))
	}
}

// claimant returns a running node that reports being the leader, or [raftdef.None]. Messages and log lines do not show
// when a leader steps down. If among has nodes, only those count.
func (x *expectations) claimant(among ...raftdef.NodeID) raftdef.NodeID {
	for _, n := range x.r.watch.Nodes() {
		if n.Up && !x.r.play.World.Paused(n.ID) && n.Seen.Role == raftdef.Leader &&
			x.r.watch.Capabilities().Has(capability.Indexes) && (among == nil || slices.Contains(among, n.ID)) {
			return n.ID
		}
	}
	return raftdef.None
}

// led is called whenever a majority comes to follow a leader.
func (x *expectations) led() {
	for _, check := range x.onLeader {
		check()
	}
	for _, l := range x.within {
		l.elected = true
		l.observe(x.r)
	}
}

// observe is called after every event. Votes in flight can elect a leader whose voters are paused or cut off.
func (l *leaderWithin) observe(r *Run) {
	l.met = l.met || l.elected && l.within(r) && r.play.ReachableLeader() != raftdef.None
}

// within says whether the leader's term is near enough.
func (l *leaderWithin) within(r *Run) bool {
	leader := r.watch.Leader()
	return leader != raftdef.None && uint64(r.watch.Node(leader).Seen.Term-min(l.base, r.watch.Node(leader).Seen.Term)) <= l.Terms
}

// leaderWithin judges the terms that were needed. Where the leader never lost its majority, none were.
func (x *expectations) leaderWithin(l *leaderWithin) {
	r := x.r
	if r.watch.Hidden() {
		r.cannotTell(script.LeaderPresent, "its nodes do not report their terms")
		return
	}
	cutOff := l.happened && !l.met && l.within(r) && x.staysCutOff()
	if r.over() {
		return
	}
	if !l.happened || l.met || r.watch.Led() && l.within(r) && !cutOff {
		if !r.play.TookEffect(l.Of) {
			r.lacksEvidence(script.LeaderPresent, "no "+l.Of+" took effect, so there is nothing to count terms from")
		}
		x.met()
		return
	}
	r.miss(failure.TooManyTerms,
		failure.Fields{Limit: l.Terms, Reason: l.Of, From: l.at, OtherTerm: l.base, Term: r.watch.Term})
}
