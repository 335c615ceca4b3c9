package library

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/failure"
	"raftsim/internal/wire/record"
	"raftsim/raft/raftdef"
)

var hashicorp = Library{
	Name: "hashicorp/raft", modules: []string{"github.com/hashicorp/raft"}, protocol: record.Hashicorp,
	advice: []advice{
		{
			[]string{failure.RuleDurable, failure.RuleSyncFirst, failure.RulePersistent, failure.RulePersistVote},
			"the StableStore holds the term and the vote, and the LogStore the entries. Both must sync before they " +
				"return, so InmemStore is only for tests",
		},
		{
			[]string{failure.RuleRestore, failure.RuleRecoverState},
			"FSM.Snapshot must copy the whole state, because Persist runs beside later calls of Apply, and " +
				"FSM.Restore must discard the old state",
		},
		{
			[]string{failure.RuleSameCommands, failure.RuleDeterministic},
			"FSM.Apply must depend only on the entry and the state, not on the clock, random numbers or map order",
		},
		{
			[]string{failure.RuleConfirmRead, Unexplained},
			"State() does not prove that a node still leads; call VerifyLeader or Barrier before a read",
		},
		{
			[]string{failure.RuleCommitBeforeRead, failure.RuleApplyBeforeRead},
			"VerifyLeader does not wait for the FSM; call Barrier once in each term before the first read",
		},
		{
			[]string{failure.RuleAnswerCommitted, failure.RuleRetryOnce, Unexplained},
			"answer a write only if ApplyFuture.Error returns nil. After ErrLeadershipLost the entry may still " +
				"commit, so a retry can apply it twice",
		},
	},
	bugs: []Bug{
		hashicorpBug("deposed-leader", "A deposed leader keeps replicating", 0, deposedLeader).withoutStall(),
		hashicorpBug("heartbeat-race", "A heartbeat races with the main loop", 695, heartbeatRace),
		hashicorpBug("older-snapshot", "A follower goes back to an older snapshot", 86, olderSnapshot),
		hashicorpBug("own-snapshot", "A node's own snapshot undoes an installed one", 248, ownSnapshot),
		hashicorpBug("entry-after-snapshot", "A follower rejects the entry after its snapshot", 205, entryAfterSnapshot),
		hashicorpBug("conflicting-entries", "A snapshot leaves conflicting entries in the log", 697, conflictingEntries),
		hashicorpBug("stale-leader", "A candidate never forgets its leader", 0, staleLeader),
		hashicorpBug("leaving-node", "Membership changes can block elections", 0, leavingNode),
		hashicorpBug("unknown-candidate", "A node rejects a candidate that it does not know", 0, unknownCandidate),
		hashicorpBug("stuck-transfer", "An interrupted transfer blocks the leader", 696, stuckTransfer),
		hashicorpBug("torn-vote", "A crash during a vote skips the log check", 661, tornVote),
		hashicorpBug("rejection-timer", "A rejected append does not reset the election timer", 0, rejectionTimer).
			inAnyRelease().withoutStall(),
	},
}

func hashicorpBug(id, title string, issue int, shows matcher) Bug {
	b := Bug{
		ID: "hashicorp/" + id, Title: title, Release: "hashicorp/raft v1.7.3", shows: shows,
		page: "docs/bugs/hashicorp-raft.md",
	}
	if issue != 0 {
		b.Upstream = fmt.Sprint("https://github.com/hashicorp/raft/issues/", issue)
	}
	return b
}

// repeated is how often an exchange must recur to explain a stall.
const repeated = 3

// deposedLeader and [heartbeatRace] argue from the term in memory within one boot, which no store can change.
func deposedLeader(w *Witness, id string, f *failure.Fields) (string, bool) {
	term := int64(f.Term)
	switch id {
	case "monotonic/sent-entry-from-later-term":
		if n := w.node(f.Node); n.term(term).led && n.latest >= int64(f.EntryTerm) {
			return fmt.Sprintf("%v led term %d, and has since had entries of term %d, without a restart",
				f.Node, term, f.EntryTerm), true
		}
	case "leader-completeness/elected-with-short-log":
		return committedLate(w, int64(f.OtherTerm), int64(f.Index))
	case "committed-entries/not-acknowledged":
		return committedLate(w, term, int64(f.Index))
	case "committed-entries/replaced": // the late index covers entries that the leader's successor has replaced
		if f.OtherEntryTerm > f.Term {
			return committedLate(w, term, int64(f.Index))
		}
	}
	return "", false
}

// committedLate returns the evidence that the leader of a term announced an entry's commit only after that term.
func committedLate(w *Witness, term, index int64) (string, bool) {
	for _, c := range w.lateCommits {
		if c.term == term && c.before < index && index <= c.index {
			return fmt.Sprintf("%v announced commit index %d in term %d only after it had entries of term %d",
				c.node, c.index, term, c.later), true
		}
	}
	return "", false
}

func heartbeatRace(w *Witness, id string, f *failure.Fields) (string, bool) {
	switch id {
	case "monotonic/answered-in-earlier-term":
		n := w.node(f.Node)
		for _, pair := range [][2]raftdef.Term{{f.Term, f.OtherTerm}, {f.OtherTerm, f.Term}} {
			if n.term(int64(pair[0])).heartbeats.overlaps(n.term(int64(pair[1])).entering) {
				return fmt.Sprintf("%v handled a heartbeat of term %d while it was entering term %d, without a restart",
					f.Node, pair[0], pair[1]), true
			}
		}
	case "election-safety/" + failure.TwoLeaders.Code, "election-safety/" + failure.MinorityLeader.Code:
		for _, leader := range []raftdef.NodeID{f.Node, f.Peer} {
			n := w.node(leader)
			// The race is with the end of an election. A leader that is already replicating has fixed its term.
			t := n.term(int64(f.Term))
			if t.heartbeats.from > 0 && !t.afterLeading && 0 < n.campaign && n.campaign < int64(f.Term) {
				return fmt.Sprintf("%v campaigned in term %d, and leads term %d after a heartbeat of that term",
					leader, n.campaign, f.Term), true
			}
		}
	}
	return "", false
}

// olderSnapshot is proven if the node had a later snapshot. Otherwise its log store may have deleted too much.
func olderSnapshot(w *Witness, id string, f *failure.Fields) (string, bool) {
	for _, follower := range stuckFollowers(w, id, f) {
		if n := w.node(follower); n.unopened >= repeated {
			return fmt.Sprintf("%v has a snapshot of index %d, and failed %d times to open an older one from its leader",
				follower, n.newest, n.unopened), !n.storeFailed
		}
	}
	victim := f.Node
	if id == "progress/follower-stuck-at-snapshot" { // as a leader, it no longer finds the entry before the next append
		victim = f.Peer
	}
	s := w.node(victim).older
	shows := s.index < int64(f.Index) && int64(f.Index) <= s.acknowledged
	switch id {
	case "no-panic/halt":
		s, shows = w.node(victim).olderAtExit, strings.Contains(f.Reason, "panic: log not found")
	case "progress/follower-stuck-at-snapshot":
		shows = shows && w.node(f.Node).snapshot.rejections < repeated
	case "durable-promises/entry-deleted":
	default:
		return "", false
	}
	if s.index == 0 || !shows {
		return "", false
	}
	if s.newer > s.index && (int64(f.Index) <= s.newer || id == "no-panic/halt") {
		return fmt.Sprintf("%v %s a snapshot of index %d when it had one of index %d",
			victim, s.verb, s.index, s.newer), true
	}
	return fmt.Sprintf("%v %s a snapshot of index %d after it had acknowledged entry %d",
		victim, s.verb, s.index, s.acknowledged), false
}

// ownSnapshot argues from the last index in memory, which no store can lower. Within one boot it falls below an
// installed snapshot only if the library records an older one. That is the node's own, unless it has been sent one.
func ownSnapshot(w *Witness, id string, f *failure.Fields) (string, bool) {
	n := w.node(f.Node)
	s := n.snapshot
	if s.index == 0 || int64(f.Index) > s.index || n.older.index > 0 {
		return "", false
	}
	switch {
	case id == "durable-promises/entry-deleted" && s.fellTo > 0:
		return fmt.Sprintf("%v installed a snapshot of index %d, and then named %d as its last index, without a "+
			"restart or an older snapshot from a leader", f.Node, s.index, s.fellTo), true
	case id == "leader-completeness/vote-for-stale-log" && n.reach < s.index:
		return fmt.Sprintf("%v installed a snapshot of index %d beyond the end of its log, and then voted as if it "+
			"had not, without a restart or an older snapshot from a leader", f.Node, s.index), true
	}
	return "", false
}

// rejectionTimer needs no more than the rejection: the timer is the library's, and only a success resets it.
func rejectionTimer(w *Witness, id string, f *failure.Fields) (string, bool) {
	if id != "progress/campaigns-after-rejection" || !w.node(f.Node).term(int64(f.Term)).rejected {
		return "", false
	}
	return fmt.Sprintf("%v rejected an append of term %d, and the library resets its timer only when it accepts one",
		f.Node, f.Term), true
}

// stuckFollowers returns the nodes whose failure to catch up could explain a failure.
func stuckFollowers(w *Witness, id string, f *failure.Fields) []raftdef.NodeID {
	switch {
	case strings.HasPrefix(id, "progress/follower-"), id == "replicas-identical/"+failure.ReplicaBehind.Code:
		return []raftdef.NodeID{f.Node}
	case id == "progress/"+failure.MessageStorm.Code:
		return w.ids()
	}
	return nil
}

// entryAfterSnapshot is proven if the library has dropped the entry, and the store has lost no later one. Without the
// library's log, only a node that raftsim has made compact early shows that.
func entryAfterSnapshot(w *Witness, id string, f *failure.Fields) (string, bool) {
	for _, follower := range stuckFollowers(w, id, f) {
		n := w.node(follower)
		if s := n.snapshot; s.rejections >= repeated && s.matches && s.last > s.index {
			return fmt.Sprintf("%v holds entries up to %d, and rejected %d appends that follow its snapshot of index %d",
				follower, s.last, s.rejections, s.index), s.index <= n.dropped && !n.storeFailed
		}
		if w.Stranded(follower) {
			return fmt.Sprintf("%v is configured to compact its log before the leader, and rejected %d appends that "+
				"begin at index 1", follower, n.rejectedFirst), !n.storeFailed || !w.logsCompactions && !n.writeFailed
		}
		if n.rejectedFirst >= repeated {
			return fmt.Sprintf("%v has had entries up to %d, and rejected %d appends that begin at index 1",
				follower, n.shown, n.rejectedFirst), n.dropped > 0 && !n.storeFailed
		}
	}
	return "", false
}

// conflictingEntries needs an old entry at the snapshot's index. The last index in a rejection includes the snapshot,
// so only a higher one or a failed comparison shows that. It is proven if a correct store would hold the entry too.
func conflictingEntries(w *Witness, id string, f *failure.Fields) (string, bool) {
	switch id {
	case "durable-promises/entry-forgotten", "durable-promises/entry-deleted", "log-matching/conflict-kept-after-snapshot":
		return campaignsWithOldLog(w.node(f.Node), f)
	}
	followers, needed := stuckFollowers(w, id, f), repeated
	if id == "leader-completeness/vote-for-stale-log" && int64(f.Index) == w.node(f.Node).snapshot.index {
		followers, needed = []raftdef.NodeID{f.Node}, 1
	}
	for _, follower := range followers {
		n := w.node(follower)
		if s := n.snapshot; s.rejections >= needed && s.keptOldLog() {
			return fmt.Sprintf("%v installed a snapshot of index %d, kept its old log up to index %d, and rejects the "+
				"append that follows the snapshot", follower, s.index, s.last), s.last <= n.reach
		}
	}
	return "", false
}

// campaignsWithOldLog needs a vote request that ends where the log ended after the snapshot, in an earlier term than
// the snapshot. The library sends that request whether or not the snapshot has survived a restart.
func campaignsWithOldLog(n *node, f *failure.Fields) (string, bool) {
	s, term, last := n.refused, n.end[0], n.end[1]
	if s.index == 0 { // no append has followed the snapshot, so only the request shows the old log
		s = n.snapshot
		s.last, s.mismatch = last, true
	}
	if !s.keptOldLog() || !n.candidate || last != s.last || term >= s.term || int64(f.Index) > s.index {
		return "", false
	}
	return fmt.Sprintf("%v installed a snapshot of index %d and term %d, kept its old log, and campaigns with "+
		"entry %d of term %d", f.Node, s.index, s.term, last, term), last <= n.reach
}

func staleLeader(w *Witness, id string, f *failure.Fields) (string, bool) {
	for _, candidate := range electors(w, id, f) {
		if n := w.node(candidate); n.refusals >= repeated {
			return fmt.Sprintf("%v learned of a leader as a candidate, and has since rejected %d candidates whose logs "+
				"were as recent as its own", candidate, n.refusals), n.refusedPreVote
		}
	}
	return "", false
}

// leavingNode is proven by the failure itself: the library alone decides whether a node campaigns.
func leavingNode(w *Witness, id string, f *failure.Fields) (string, bool) {
	for _, voter := range electors(w, id, f) {
		if count := w.node(voter).vetoes.leaving; count >= repeated {
			return fmt.Sprintf("%v has its own removal in its log, does not campaign, and has rejected %d candidates "+
				"that lack that entry", voter, count), vetoesDecide(w, id, f)
		}
	}
	if id != "progress/leaving-node-abstains" {
		return "", false
	}
	return fmt.Sprintf("%v has its own uncommitted removal in its log, and does not campaign", f.Node), true
}

// electors returns the nodes whose rejections of candidates could explain a failure.
func electors(w *Witness, id string, f *failure.Fields) []raftdef.NodeID {
	switch {
	case id != "progress/no-winner":
		return nil
	case len(f.Voters) > 0:
		return f.Voters
	}
	return w.ids()
}

// vetoesDecide reports whether the electors that have no veto may be too few. A majority of all nodes is enough, so
// their failure to elect a leader would need another cause.
func vetoesDecide(w *Witness, id string, f *failure.Fields) bool {
	willing := 0
	for _, voter := range electors(w, id, f) {
		if v := w.node(voter).vetoes; v.leaving == 0 && v.unknown == 0 {
			willing++
		}
	}
	return 2*willing <= len(w.ids())
}

// unknownCandidate needs a node that has never acknowledged the candidate's promotion, so no store can have lost it.
func unknownCandidate(w *Witness, id string, f *failure.Fields) (string, bool) {
	for _, voter := range electors(w, id, f) {
		if count := w.node(voter).vetoes.unknown; count >= repeated {
			return fmt.Sprintf("%v has missed a membership change, and has rejected %d candidates that are no "+
				"voters in its own configuration", voter, count), vetoesDecide(w, id, f)
		}
	}
	return "", false
}

// stuckTransfer needs the library's own error. The bug takes two transfers in one boot, and unless raftsim has asked
// for them, the application may be starting one after the other.
func stuckTransfer(w *Witness, id string, f *failure.Fields) (string, bool) {
	n := w.node(f.Leader)
	if id != "progress/write-rejected" || n.blockedWrites < repeated || n.transfers < 2 {
		return "", false
	}
	return fmt.Sprintf("%v was asked for %d transfers, and has refused its last %d writes with %q, without sending "+
		"TimeoutNow", f.Leader, n.transfers, n.blockedWrites, transferError), true
}

// tornVote is proven if the node has shown since its restart that its log store has kept the entry.
func tornVote(w *Witness, id string, f *failure.Fields) (string, bool) {
	n := w.node(f.Node)
	earlier := slices.DeleteFunc(slices.Clone(n.votes), func(v vote) bool { return v.term >= int64(f.Term) })
	if id != "leader-completeness/vote-for-stale-log-after-restart" || len(earlier) == 0 {
		return "", false
	}
	last := slices.MaxFunc(earlier, func(a, b vote) int { return cmp.Compare(a.term, b.term) })
	torn := func(v vote) bool { return v.term == int64(f.Term) && v.candidate != f.Peer }
	if last.candidate != f.Peer || !slices.ContainsFunc(n.interrupted, torn) {
		return "", false
	}
	return fmt.Sprintf("%v crashed while it was voting in term %d, and repeats its vote for %v from term %d",
		f.Node, f.Term, f.Peer, last.term), n.shown >= int64(f.Index)
}
