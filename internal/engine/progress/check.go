package progress

import (
	"slices"
	"time"

	"raftsim/internal/engine/workload"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// Check applies the rule to one [Quorum] at a time, and holds the outcome.
type Check struct {
	Quorum
	Outcome

	// cuts keep the other nodes from a healed quorum while it is checked.
	cuts []sim.CutID
	// damaged marks, by ID, the nodes that could not boot when they were healed.
	damaged []bool

	// begun is when the latest wait began, and within its length. Only later events are evidence of progress.
	begun, within time.Duration
	// Probe is the new client, or nil. symptom is the outage that it was started to confirm, if any.
	Probe   workload.Probe
	symptom string
	// unexplained is set if `liveness` has found an outage for which no fault accounts.
	unexplained bool
	// idle is set if the nodes must make progress without a new client.
	idle bool
	// write stands in for the no-op of a leader that appends none.
	write idleWrite

	// term and elections are the run's totals when the second half of the wait began.
	term      raftdef.Term
	elections uint64
	// target is the entry that followers must acknowledge, if the evidence is from the wire.
	target target
	// caughtUpAt holds the latest time at which the messages showed no stall of a node, by ID.
	caughtUpAt [sim.MaxNodes + 1]time.Duration
	// faultsEnded is when a test that follows the timeline asked for the check, or 0.
	faultsEnded time.Duration
	// livelock describes the packets that have made the check fail before its bound, or is "".
	livelock string
}

// Outcome is the result of a check that has found no violation.
type Outcome struct {
	// Held is set once the nodes have been seen to make progress.
	Held bool
	// Pending is set while [Check.CheckQuorum] is due.
	Pending bool
	// Lack says why no quorum could be checked, or is "". Hopeless is set if that is for lack of data or voters.
	Lack     string
	Hopeless bool
	// Serving is set if the clients' last requests were overdue, although the cluster was healthy and still served.
	Serving    bool
	Exemptions []string
}

// Shortfall says how `liveness` fell short of checking a bare quorum, or returns "".
func (p *Check) Shortfall() string {
	switch {
	case p.Liveness == nil:
	case p.Lack != "":
		return p.Lack
	case slices.Contains(p.Exemptions, string(exemptAllHealed)):
		return "all nodes were healed, because one may have an empty log or have missed a membership change"
	}
	return ""
}

// CheckLiveness applies the rule to a random quorum. If the replicas are to be compared, the other nodes then hear the
// quorum again and settle. It returns false if the run is over.
func (p *Check) CheckLiveness(compared bool) bool {
	serving := p.onlyOverdue()
	if symptom, _ := p.outage(); symptom != "" {
		p.SelectRunning()
		p.unexplained = p.ClientObstacle() == ""
	}
	if !p.checkHealed(false, p.Liveness.Within) {
		return false
	}
	p.Serving = serving && p.Probe != nil && p.Probe.Done()
	if p.reconnect(); p.Lack == "" && !compared {
		return true
	}
	p.Watch.LinksChanged()
	return p.Settle()
}

// CheckLeader applies the rule before the expectations of the end if no leader works, because that would fail most of
// them and is their cause.
func (p *Check) CheckLeader() {
	violates := p.Scenario.Violates()
	if p.Liveness == nil && (violates == "" || violates == script.Progress) && !p.Watch.Hidden() && !p.led() {
		p.checkState()
	}
}

// led reports whether a majority follows a leader that has committed its whole log.
func (env *Env) led() bool {
	w := env.Watch
	return w.Led() && w.Node(w.Leader()).Seen.Commit == w.Node(w.Leader()).Seen.LastIndex
}

// checkState applies the rule to the running nodes, without a client. They have until the end of the time that they
// had to settle. If only a quorum of them meets the premise, the check stays pending. It returns false if the run is
// over.
func (p *Check) checkState() bool {
	if p.Watch.Finding() != nil {
		return false
	}
	p.SelectRunning()
	e := p.Obstacle()
	p.Pending = e != "" && p.selectQuorum()
	p.Held = len(p.Nodes) > 0 && p.stall().kind == nil
	if p.Held || p.Pending {
		return true
	}
	if e != "" {
		p.Exempt(e)
		return true
	}
	return p.await(false)
}

// CheckRunning applies the rule to a run without `liveness`. It must be the last check, because it may continue the
// run. The scenario's clients stand in for the new client unless their last requests failed. healsLater is set if
// a test follows that heals the cluster.
func (p *Check) CheckRunning(healsLater bool) {
	if !p.checkState() {
		return
	}
	// A request could end the stall of an idle quorum, so this wait precedes the new client and the final reads.
	if p.Pending && !p.Held && p.hindrance == "" && !p.checkFromNow(0, false) {
		return
	}
	var never bool
	p.symptom, never = p.outage()
	needsClient := p.symptom != "" && (never || !p.Watch.Capabilities().Has(capability.Logs))
	if p.Pending {
		if !needsClient && !healsLater {
			return // the rest can follow the scenario's totals
		}
		if !p.CheckQuorum() || p.Lack != "" || p.Probe != nil && p.Probe.Done() {
			return
		}
		p.SelectRunning()
	}
	if p.symptom == "" {
		return
	}
	switch e := p.ClientObstacle(); {
	case e == "":
		serving := p.onlyOverdue()
		p.Serving = p.checkService(0) && serving
	case needsClient:
		// Nothing else would show that such a subject works at all.
		if p.checkHealed(true, 0); p.Lack != "" {
			p.CannotCheck(capability.Gap{Reason: p.symptom + ", and the scenario leaves no working quorum"}, false)
		}
	default:
		p.Exempt(e)
	}
}

// CheckQuorum completes the check that [Check.checkState] has left pending, with a new client if the scenario's
// clients ended in an outage. It returns false if the run is over.
func (p *Check) CheckQuorum() bool {
	if !p.Pending {
		return true
	}
	p.Pending = false
	if !p.selectQuorum() { // a faulty node has become the leader in the meantime
		p.Exempt(FaultInEffect)
		return true
	}
	if !p.Held && !p.checkFromNow(0, false) {
		return false
	}
	if !p.Held || p.symptom == "" {
		return true
	}
	if e := p.serviceObstacle(); e != "" {
		p.Exempt(e)
		return true
	}
	return p.checkService(0)
}

// CheckRecovery applies the rule of progress to the running nodes. It returns false if the run is over. It also runs
// after a failure that keeps stalls from being reported, because a stall must then keep the tested rule from holding.
func (p *Check) CheckRecovery() bool {
	p.faultsEnded = p.now()
	p.SelectRunning()
	e := p.ClientObstacle()
	if e == exemptTimeouts && p.healed && p.selectQuorum() {
		e = p.serviceObstacle()
	}
	return e != "" || p.checkService(0)
}

// CheckRecoveryOf is like [Check.CheckRecovery], for a group that no Raft message of the other nodes reaches.
func (p *Check) CheckRecoveryOf(group []raftdef.NodeID) bool {
	p.faultsEnded = p.now()
	p.SelectRunning()
	p.narrow(group, p.Nodes, p.healthy())
	p.hindrance = ""
	return p.ClientObstacle() != "" || p.checkService(0)
}

// MayLag reports whether the check has left replicas without a means to catch up.
func (p *Check) MayLag() bool {
	// A generator cannot know whether the user's timeouts allow an election.
	excused := p.Hopeless || p.Lack != "" && p.Scenario.Generator() != ""
	return excused && !p.led() || p.write.impossible && p.RunningNodes().needsWrite()
}
