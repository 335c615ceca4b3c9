// Package outage describes the periods in which a healthy quorum had no leader, and predicts them for a correct Raft.
//
// One slow failover or split vote can be chance. A run therefore only yields [Trial]s, each with the chance that a
// correct Raft fails it, and a campaign compares their sum with what has happened.
package outage

import (
	"slices"
	"time"

	"raftsim/internal/engine/timers"
	"raftsim/raft/raftdef"
)

// Report is what one run of a timeout schedule has shown.
type Report struct {
	// Activities has the labels of the activities that have begun.
	Activities []string
	Expired    timers.Expiries
	// Outages are in order of time.
	Outages []Outage
	// Leaders counts the leaderships that a quorum has followed.
	Leaders int
	// PreVote and CheckQuorum are set if the scenario has turned the option on.
	PreVote, CheckQuorum bool
	// HostDraws is set if the nodes have taken their random timeouts from raftsim.
	HostDraws bool
}

// The reason and the remedy for a subject whose own draw is not tested.
const (
	HostDraws   = "the adapter takes the timeouts from Host.ElectionTimeout"
	SeedTheDraw = "seed the core's own draw with Host.Draw"
)

// Cause says how an outage has begun.
type Cause uint8

const (
	// Faults means that the quorum had no leader when the faults ended, or never had one.
	Faults Cause = iota
	// Crashed and Unreachable mean that a fault has taken the leader away.
	Crashed
	Unreachable
	// Deposed means that the leader has lost its role or its followers while it could reach them.
	Deposed
)

// Outage is a period without a leader in which no fault hindered an election.
type Outage struct {
	Start, Length time.Duration
	Cause         Cause
	// Former has led until Start, unless the cause is [Faults]. Successor is zero if a fault or the end of the run has
	// cut the outage short.
	Former, Successor Leader
	// Nodes lists the connected voters, and Behind those whose logs were not up to date at the first campaign.
	Nodes, Behind []raftdef.NodeID
	// Spare is set if Nodes is more than a majority.
	Spare  bool
	Timing Timing
	// Settled is set if the nodes had recovered from all earlier faults, so that Timing alone predicts the outage.
	Settled bool
	// PreVotes holds the first round of pre-votes of each node.
	PreVotes  []Campaign
	Elections []Election
}

// Leader is a node with the term that it leads.
type Leader struct {
	Node raftdef.NodeID
	Term raftdef.Term
}

// Campaign is the moment at which a node became a candidate.
type Campaign struct {
	Node raftdef.NodeID
	At   time.Duration
}

// Election lists the campaigns of one term in order. There is at least one.
type Election struct {
	Term      raftdef.Term
	Campaigns []Campaign
}

// AddCampaign records a node that has become a candidate or a pre-candidate.
func (o *Outage) AddCampaign(c Campaign, role raftdef.Role, term raftdef.Term) {
	list := &o.PreVotes
	if role == raftdef.Candidate {
		i := slices.IndexFunc(o.Elections, func(e Election) bool { return e.Term == term })
		if i < 0 {
			i, o.Elections = len(o.Elections), append(o.Elections, Election{Term: term})
		}
		list = &o.Elections[i].Campaigns
	}
	if !slices.ContainsFunc(*list, func(earlier Campaign) bool { return earlier.Node == c.Node }) {
		*list = append(*list, c)
	}
}

// decided returns the elections whose outcome is known.
func (o *Outage) decided() []Election {
	if o.Successor.Node == raftdef.None && len(o.Elections) > 0 {
		return o.Elections[:len(o.Elections)-1]
	}
	return o.Elections
}

// tied reports whether an election has failed after two nodes campaigned before either could hear of the other.
func (o *Outage) tied(e Election) bool {
	c := e.Campaigns
	return e.Term != o.Successor.Term && len(c) > 1 && c[1].At-c[0].At <= o.Timing.Delay
}

// timeToWin returns the time from the successor's campaign to the end of the outage, if both were seen.
func (o *Outage) timeToWin() (took time.Duration, won bool) {
	for _, e := range o.Elections {
		for _, c := range e.Campaigns {
			if (Leader{c.Node, e.Term}) == o.Successor {
				return o.Start + o.Length - c.At, true
			}
		}
	}
	return 0, false
}

// Longest returns the first of the longest outages, or nil. r may be nil.
func (r *Report) Longest() (longest *Outage) {
	for i := 0; r != nil && i < len(r.Outages); i++ {
		if o := &r.Outages[i]; longest == nil || o.Length > longest.Length {
			longest = o
		}
	}
	return longest
}
