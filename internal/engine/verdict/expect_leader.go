package verdict

import (
	"time"

	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/raft"
)

// exemptRecentLeader names the passes of `leader: elected` at a moment that shows no leader.
const exemptRecentLeader exemption = "recent-leader"

// leaderElected checks that a majority follows a leader. A time means that moment. The end is raftsim's choice, and may
// fall into an election on a lossy network, so there a leader counts that was lost within one election timeout.
func (x *expectations) leaderElected(by script.Deadline) {
	r := x.r
	lately := r.scenario.Cluster.ElectionTimeout.Max
	if r.watch.Hidden() {
		x.leaderServes(lately)
		return
	}
	until, ever := r.watch.LastLed()
	cutOff := x.leaderCutOff(by, lately)
	if ever && until == r.Now() && !cutOff { // a fault that starts at the deadline does not precede it
		x.met()
		return
	}
	if by.End && ever && !cutOff && r.Now()-until <= lately {
		r.progress.exempt(exemptRecentLeader)
		x.met()
		return
	}
	switch leader := r.watch.Leader(); {
	case leader != raft.None:
		r.miss(failure.LeaderIgnored, failure.Fields{Node: leader, Term: r.watch.Node(leader).Seen.Term})
	case ever:
		r.miss(failure.LeaderLost, failure.Fields{From: until})
	default:
		r.miss(failure.NeverLed, failure.Fields{})
	}
}

// leaderCutOff reports whether no leader has been reachable, although the nodes may still be in its term: they stay
// there until a timeout, and with PreVote for good. The end does not wait for their election, so it must be impossible.
func (x *expectations) leaderCutOff(by script.Deadline, lately time.Duration) bool {
	play, now := x.r.play, x.r.Now()
	if by.End {
		return !play.QuorumConnected() && play.Meter().LeaderlessBefore(now-lately)
	}
	return play.ReachableLeader() == raft.None && play.Meter().LeaderlessBefore(now)
}

// leaderServes judges by the clients alone whether there is a leader. A client may have asked a node that is down and waited for it first.
func (x *expectations) leaderServes(lately time.Duration) {
	r := x.r
	recently := r.Now() - lately - 2*r.scenario.Clients.Timeout
	switch since, waiting := r.watch.Unserved(); {
	case waiting && since < recently && !r.watch.AllAskedSince(recently):
		r.cannotTell(script.LeaderPresent, "its nodes do not report their roles, and clients did not try every node")
	case waiting && since < recently:
		r.miss(failure.NoWrite, failure.Fields{From: since})
	case r.watch.Leader() == raft.None:
		r.cannotTell(script.LeaderPresent, "its nodes do not report their roles, and no write identified a leader")
	case waiting && since < r.Now()-r.scenario.Clients.Timeout:
		r.progress.exempt(exemptRecentLeader)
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
	base     raft.Term
	// met says that there was such a leader since.
	met bool
}

// happened is told of every action that takes place.
func (x *expectations) happened(verb string) {
	for _, l := range x.within {
		if l.Of == verb {
			l.happened, l.met = true, false
			l.at, l.base = x.r.play.World.Now(), x.r.watch.Term
		}
	}
}

// leaderless judges whether there is no leader where none is expected.
func (x *expectations) leaderless() {
	w, now := x.r.watch, x.r.Now()
	if w.Hidden() {
		x.r.cannotTell(script.LeaderPresent, "its nodes do not report their roles")
		return
	}
	for _, none := range x.none {
		if none.From <= now && now < none.To && w.Led() {
			leader := w.Leader()
			x.r.miss(failure.UnwantedLeader,
				failure.Fields{Node: leader, Term: w.Node(leader).Seen.Term, From: none.From, To: none.To})
			return
		}
	}
}

// led is told whenever a majority comes to follow a leader.
func (x *expectations) led() {
	if len(x.none) > 0 {
		x.leaderless()
	}
	for _, l := range x.within {
		l.met = l.met || l.within(x.r)
	}
}

// within says whether the leader's term is near enough.
func (l *leaderWithin) within(r *Run) bool {
	leader := r.watch.Leader()
	return leader != raft.None && uint64(r.watch.Node(leader).Seen.Term-min(l.base, r.watch.Node(leader).Seen.Term)) <= l.Terms
}

// leaderWithin judges the terms that were needed. Where the leader never lost its majority, none were.
func (x *expectations) leaderWithin(l *leaderWithin) {
	r := x.r
	if r.watch.Hidden() {
		r.cannotTell(script.LeaderPresent, "its nodes do not report their terms")
		return
	}
	if !l.happened || l.met || r.watch.Led() && l.within(r) {
		if !r.play.TookEffect(l.Of) {
			r.lacksEvidence(script.LeaderPresent, "no "+l.Of+" took effect, so there is nothing to count terms from")
		}
		x.met()
		return
	}
	r.miss(failure.TooManyTerms,
		failure.Fields{Limit: l.Terms, Reason: l.Of, From: l.at, OtherTerm: l.base, Term: r.watch.Term})
}
