package subject

import "slices"

// Optional features of a Raft implementation, as named in [Subject].Lacks and in a scenario's `needs`.
const (
	// PreVote is the cluster option pre_vote.
	PreVote = "pre_vote"
	// CheckQuorum is the cluster option check_quorum.
	CheckQuorum = "check_quorum"
	// LeaseReads is the cluster option `reads: lease`.
	LeaseReads = "lease_reads"
	// Membership covers the actions join and remove, and also wipe, because a wiped node has to join again.
	Membership = "membership"
	// Transfer is the action transfer.
	Transfer = "transfer"
	// Snapshots is the action snapshot.
	Snapshots = "snapshots"
	// Campaign is the action timeout, which starts an election on demand.
	Campaign = "campaign"
	// SetTimeouts is the action timeouts, which changes the timeouts of a running node.
	SetTimeouts = "set_timeouts"
	// NamedRPCs means that messages identify their Raft RPC, so that a fault can select them with `messages`.
	NamedRPCs = "named_rpcs"
)

// Features returns the names of all optional features.
func Features() []string {
	return []string{PreVote, CheckQuorum, LeaseReads, Membership, Transfer, Snapshots, Campaign, SetTimeouts, NamedRPCs}
}

// Has reports whether the subject has one of the [Features].
func (s *Subject) Has(feature string) bool {
	switch {
	case s == nil:
		return true
	case slices.Contains(s.Lacks, feature), feature == SetTimeouts && s.Timing.Fixed():
		return false
	}
	return s.unimplemented == nil || !slices.Contains(s.unimplemented(), feature)
}
