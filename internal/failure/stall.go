package failure

// StallClass says which part of progress a cluster lacks. The check that finds a stall classifies it, and the
// explanation looks for a cause only within that class.
type StallClass string

const (
	// StallNodeDown is a member of the quorum that does not run.
	StallNodeDown StallClass = "node-down"
	// StallNoQuorum is a cluster in which no running node is connected to a quorum.
	StallNoQuorum StallClass = "no-quorum"
	// StallNoCampaign is a cluster without a leader in which no node campaigns.
	StallNoCampaign StallClass = "no-campaign"
	// StallNoWinner is a cluster in which no node can win an election.
	StallNoWinner StallClass = "no-winner"
	// StallUnstable is a cluster whose leaders are elected but do not last.
	StallUnstable StallClass = "unstable-leaders"
	// StallTermIgnored is a leader that does not adopt the later term of Node.
	StallTermIgnored StallClass = "term-ignored"
	// StallBehind is a leader with which Node does not catch up.
	StallBehind StallClass = "follower-behind"
	// StallUncommitted is a leader that does not commit its log, or does not leave a joint configuration.
	StallUncommitted StallClass = "not-committed"
	// StallUnderLeader is a cluster that misses a deadline or fails a rule although a quorum follows its leader.
	StallUnderLeader StallClass = "under-leader"
	// StallUnserved is a cluster that shows nothing else wrong, and does not serve a new client.
	StallUnserved StallClass = "client-unserved"
)

// Unavailable reports whether failures of this kind say that the cluster did too little, or did it too late.
func (k *Kind) Unavailable() bool {
	return k.About&Stall != 0 || k.Check == "progress" && k.About&(Votes|Service) == 0
}
