package observe

import (
	"fmt"
	"slices"

	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

// dependOnMembers are the failures whose check counts or looks up voters.
var dependOnMembers = []*failure.Kind{
	failure.MinorityLeader, failure.LeadsByMinority, failure.CommittedByMinority, failure.CommitsByMinority,
	failure.LeadsByOneSide, failure.CommittedByOneSide, failure.CommitsByOneSide,
	failure.CampaignByNonVoter, failure.ConfigsDiffer,
}

// adviseMembershipRule names [subject.Stepped].MembersOnAppend if the other rule of membership could explain a failure.
// The two rules differ only while a node has a configuration entry that it has not applied.
func (w *Watch) adviseMembershipRule(k *failure.Kind, f *failure.Fields) {
	if !w.Subject.Ticks() || !slices.Contains(dependOnMembers, k) {
		return
	}
	n := w.Node(f.Node)
	if n.View == nil {
		return
	}
	entries := n.View.Entries(min(n.Seen.Applied, w.Commit)+1, n.Seen.LastIndex) // w.Commit precedes this event
	i := slices.IndexFunc(entries, func(e raftdef.Entry) bool { return e.Kind == raftdef.EntryConfiguration })
	if i < 0 {
		return
	}
	advice := "if your core uses a configuration as soon as it is appended, set"
	if !n.shown.InForceWhenApplied {
		advice = "if your core uses a configuration only once it is applied, remove"
	}
	f.ByDesign = fmt.Sprintf("%v had not applied the membership change at index %d; %s MembersOnAppend in "+
		"subject.Stepped (docs/go-core.md)", n.ID, entries[i].Index, advice)
}
