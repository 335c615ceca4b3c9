package progress

import (
	"slices"
	"time"

	"raftsim/internal/engine/timeline"
	"raftsim/internal/engine/workload"
	"raftsim/raft/raftdef"
)

const (
	// Rounds is the bound. A round is the longest election timeout plus a round trip.
	Rounds = 40
	// noPreVoteFactor extends the bound of a bare quorum without PreVote. Nodes whose logs are too short to win then
	// take the votes of term after term: with three of four such nodes, about one election in ten succeeds.
	noPreVoteFactor = 4
	// MaxExtensions limits the additional time for a backlog or for slow elections, in bounds.
	MaxExtensions = 10
)

// checkService applies the rule from now on, with a new client. limit replaces the bound unless it is 0. It returns
// false if the run is over.
func (p *Check) checkService(limit time.Duration) bool { return p.checkFromNow(limit, !p.idle) }

// checkFromNow is checkService with or without the client.
func (p *Check) checkFromNow(limit time.Duration, client bool) bool {
	p.Freeze()
	latency := delayOf(p.slowestLink())
	if !p.healed {
		latency = p.Latency(p.Nodes)
	}
	bound, factor := Rounds*p.Round(p.Nodes, latency), time.Duration(1)
	perEntry := p.timePerEntry(latency)
	if limit != 0 {
		bound, perEntry = limit, 0
	} else if !p.preVote() {
		factor = noPreVoteFactor
	}
	p.begun, p.target, p.write = p.now(), target{}, idleWrite{}
	delay := max(p.Play.World.HeldUp(p.Nodes)-p.begun, 0) + p.startup()
	p.within = delay + factor*bound
	if client {
		p.Probe = p.Play.Workload().Probe(p.Nodes)
		workload.AllowLatency(p.Probe, delayOf(p.slowestLink()))
		if p.symptom != "" || p.unexplained {
			workload.ConfirmOutage(p.Probe)
		}
	}
	if client && p.Probe == nil {
		p.Exempt(exemptNoClient)
	}
	if p.logsHidden() {
		p.Exempt(exemptHidden)
	}
	ok := p.await(perEntry, MaxExtensions*factor*bound)
	if slices.Contains(p.Exemptions, string(exemptLossy)) || slices.Contains(p.Exemptions, string(exemptSlowElections)) {
		return ok // the time beyond the bound is accounted for
	}
	if took := p.now() - p.begun - delay; ok && p.Held && took > factor*bound {
		p.Exempt(Backlog)
	} else if ok && p.Held && took > bound {
		p.Exempt(exemptNoPreVote)
	}
	return ok
}

// await runs until the nodes have made progress or their time is up. Each entry that the shortest log gains adds
// perEntry to that time, up to a limit beyond which only [catchUp] extends it. It returns false if the run is over.
func (p *Check) await(perEntry, limit time.Duration) bool {
	limit += p.within
	shortest, slow, loop, commits := p.shortestLog(), p.NewSlowBacklog(), loopWatch{}, commitWatch{}
	var service serviceWatch
	backlog := p.newCatchUp(p.Nodes)
	mayExtend := perEntry > 0 // a scenario's own bound is final
	var lossy time.Duration   // the extension for the new client's lost requests
	var skipped time.Duration // the part of the bound that a loop has made pointless
	elections, slowElections := electionWatch{since: p.now()}, p.slowElectionsTime()
	for t := p.now(); t < p.begun+p.within; {
		p.noteHalfway(p.begun + p.within)
		if t = min(t+p.Interval(), p.begun+p.within); !p.RunUntil(t) {
			return false
		}
		if p.Probe == nil || p.Probe.Done() {
			p.write.offer(&p.Quorum)
			if p.stall().kind == nil {
				p.Held = true
				return true
			}
		}
		p.testRejectedHeartbeats()
		p.NoteChanges(p.begun)
		if p.hindrance != "" || slowElections > 0 {
			elections.look(p)
		}
		if now := p.shortestLog(); now > shortest {
			p.within = max(p.within, min(p.within+time.Duration(now-shortest)*perEntry, limit))
			shortest = now
		}
		if want := p.Liveness; want == nil || want.Within == 0 {
			slow.extend()
			p.within += backlog.extension(t == p.begun+p.within)
		}
		if t >= p.begun+p.within-p.within/4 { // a write that gets through this late must still reach the followers
			lossy = max(lossy, p.lostRepeatsTime())
		}
		if lossy > 0 && mayExtend && t == p.begun+p.within {
			p.within, limit, mayExtend = p.within+lossy, limit+lossy, false
			p.Exempt(exemptLossy)
		}
		if slowElections > 0 && perEntry > 0 && t == p.begun+p.within && !elections.settled(p) {
			p.within, limit, slowElections = p.within+slowElections, limit+slowElections, 0
			p.Exempt(exemptSlowElections)
		}
		if loop.endless(p) || commits.expired(p) || service.expired(p) {
			skipped, p.within = p.begun+p.within-t, t-p.begun
		}
	}
	if e, why := p.missingQuorum(); e != "" {
		p.giveUp(e, why)
		return true
	}
	if p.restartAborted() || p.HurryOddNode() {
		p.begun, p.within = p.now(), p.within+skipped
		return p.await(perEntry, limit-p.within)
	}
	switch s := p.stall(); {
	case s.kind != stuckDown && p.sessionsTooShort():
		p.blameSessions()
	case !p.hindered(s, &elections):
		p.fail(s)
	case p.hindrance == exemptTimeouts:
		p.blameSettings(s)
	default:
		p.Held = false
		p.Exempt(p.hindrance)
	}
	return p.Watch.Finding() == nil
}

// lostRepeatsTime returns the time that the new client needs to repeat the workload's requests over a lossy link, or 0.
// Each lost message costs it a whole attempt, which can be far longer than a round.
func (p *Check) lostRepeatsTime() time.Duration {
	link := p.Play.Link(raftdef.None, raftdef.None)
	if p.healed {
		link = timeline.HealedLink(p.Play, raftdef.None, raftdef.None)
	}
	repeater, repeats := p.Probe.(workload.Repeater)
	if !repeats || link.Loss == 0 {
		return 0
	}
	return Rounds * repeater.RepeatTimeout()
}

// Interval is the time between two looks at the cluster.
func (env *Env) Interval() time.Duration {
	return max(env.Scenario.Cluster.Heartbeat, time.Millisecond)
}

// noteHalfway records the totals that tell, at the end of a wait, what was still happening in its second half.
func (p *Check) noteHalfway(end time.Duration) {
	if w := p.Watch; p.now() <= (p.begun+end)/2 {
		p.term, p.elections = p.highestTerm(), w.Elections
	}
}
