package progress

import "slices"

// Exemption is a name in a result. Those of this check are part of its statement ([failure.Premises]) or
// evidence that a run lacks ([failure.MissingEvidence]); none excuses a violation.
type Exemption string

const (
	// The premise: without it, nothing is required.

	exemptNoQuorum Exemption = "no-quorum"       // too few voters run, by some node's configuration
	exemptDataLost Exemption = "data-lost"       // too few voters have their data
	FaultInEffect  Exemption = "fault-in-effect" // a lasting fault reaches every quorum
	exemptTimeouts Exemption = "tight-timeouts"  // the timeouts leave no time for an election

	// The healing that establishes the premise, beyond a quorum's own faults.

	exemptAllHealed Exemption = "all-healed"      // hidden logs may leave a bare quorum in doubt
	exemptLinks     Exemption = "links-improved"  // the scenario's own network was too lossy
	exemptMuted     Exemption = "outsiders-muted" // Raft does not tolerate the other nodes' messages
	// A server may stop after a disk error, but its runtime has ended only one thread.
	exemptAborted Exemption = "hung-after-disk-fault"

	// The parts of the bound beyond its fixed rounds.

	exemptNoPreVote Exemption = "no-pre-vote"  // nodes that cannot win disrupt elections
	Backlog         Exemption = "backlog"      // entries were still being replicated
	exemptLossy     Exemption = "lossy-client" // the new client's repeated requests may have been lost

	exemptSlowElections Exemption = "slow-elections" // the settings make split votes common

	// Missing evidence: a part of the outcome cannot be seen.

	exemptHidden   Exemption = "logs-hidden" // neither state nor messages show whether followers catch up
	exemptNoClient Exemption = "no-client"   // there is no new client

	exemptCommitHidden Exemption = "commit-hidden" // an idle leader's heartbeats have no commit index
)

// Exempt adds a name to the outcome.
func (o *Outcome) Exempt(e Exemption) {
	if !slices.Contains(o.Exemptions, string(e)) {
		o.Exemptions = append(o.Exemptions, string(e))
	}
}

// ExcusedBy returns the exemption in a list under which no progress was required, or "".
func ExcusedBy(exemptions []string) string {
	for _, e := range []Exemption{exemptNoQuorum, exemptDataLost, FaultInEffect, exemptTimeouts} {
		if slices.Contains(exemptions, string(e)) {
			return string(e)
		}
	}
	return ""
}

// SlowNode marks a run that has missed a deadline while its odd node was slow. Deadlines allow for one request at
// that node, but not for a queue of them, so this shows no bug.
const SlowNode Exemption = "slow-node"

// Limits returns the exemptions of a run that has ended.
func (p *Check) Limits() []string {
	if p.Held && len(p.Nodes) > 1 && p.logsHidden() { // progress may have held without any wait
		p.Exempt(exemptHidden)
	}
	return slices.Clip(p.Exemptions)
}
