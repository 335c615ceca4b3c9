package rule

import "raftsim/internal/failure"

// claimedUnreceived shows that a node has put an entry at a wrong index.
const claimedUnreceived = "leader-completeness/claimed-unreceived-entry"

// lostWrites lists the checks that fail when an acknowledged write is lost.
func lostWrites() []string {
	return []string{"linearizability", "committed-entries", "leader-completeness"}
}

func electionRules() []Rule {
	return []Rule{
		{
			Name: OneVote, Title: "one vote per term", Area: Elections, Section: "§5.2", Nodes: 3, Needs: Messages,
			About: "A second candidate's request reaches a voter after the winner's first heartbeat.",
			Check: "durable-promises", Code: "two-votes", Statements: []string{failure.RuleOneVote},
		},
		{
			Name: MajorityElects, Title: "only a majority elects", Area: Elections, Section: "§5.2", Nodes: 4,
			Needs: Messages,
			About: "A candidate reaches at most half of the nodes, which vote for it repeatedly and in several terms.",
			Check: "election-safety", Code: "minority-leader", Statements: []string{failure.RuleMajorityVotes},
			// A second vote would have been reported first, so one of the two leaders had no majority.
			Failures: []string{"election-safety/two-leaders"},
		},
		{
			Name: LateVotes, Title: "votes count in their term", Area: Elections, Section: "§5.2", Nodes: 3,
			Needs: Messages,
			About: "A candidate's votes arrive after it has started its next election.",
			Check: "election-safety", Code: "minority-leader", Statements: []string{failure.RuleMajorityVotes},
		},
		{
			Name: UpToDate, Title: "up-to-date logs win", Area: Elections, Section: "§5.4.1", Nodes: 3,
			Needs: Messages | Writes,
			About: "A node with a shorter log campaigns, and then one with a longer log that ends in an earlier term.",
			Check: "leader-completeness", Code: "elected-without-entry", Statements: []string{failure.RuleUpToDate},
			Symptoms: []string{"leader-completeness/elected-with-short-log"},
		},
		{
			Name: HigherTerm, Title: "a higher term deposes", Area: Elections, Section: "§5.1", Nodes: 3,
			Needs: Messages,
			About: "A leader and a candidate learn of a higher term only from replies, and a leader from an append, " +
				"also as its heartbeat is due.",
			Check: "election-safety", Code: "two-leaders", Statements: []string{failure.RuleAdoptTerm},
			Failures: []string{"monotonic/sent-entry-from-later-term"},
		},
		{
			Name: EarlierTerm, Title: "earlier terms are refused", Area: Elections, Section: "§5.1", Nodes: 3,
			Needs: Messages,
			About: "A deposed leader's appends and an outdated vote request reach nodes in a later term.",
			Check: "monotonic", Code: "answered-in-earlier-term", Statements: []string{failure.RuleStaleTerm},
		},
		{
			Name: Heartbeats, Title: "heartbeats reset the timer", Area: Elections, Section: "§5.2", Nodes: 3,
			Needs: Messages,
			About: "An idle leader sends heartbeats for several election timeouts.",
			Check: "election-safety", Code: "two-leaders", Statements: []string{failure.RuleResetTimer},
		},
	}
}

func replicationRules() []Rule {
	const needs = Messages | Writes
	return []Rule{
		{
			Name: PreviousEntry, Title: "the previous entry matches", Area: Replication, Section: "§5.3", Nodes: 3,
			Needs: needs,
			About: "New leaders append to a follower whose log is too short, and to one whose log conflicts.",
			Check: "log-matching", Code: "accepted-without-previous",
			Statements: []string{failure.RuleConsistency, failure.RuleAckMatching, failure.RuleLogMatching},
			Symptoms:   []string{"log-matching", claimedUnreceived},
		},
		{
			Name: LateAppends, Title: "late appends delete nothing", Area: Replication, Section: "§5.3", Nodes: 3,
			Needs: needs,
			About: "Appends arrive after later ones or repeat entries. The followers then show their logs.",
			Check: "log-matching", Code: "accepted-without-previous", Statements: []string{failure.RuleKeepMatching},
			Symptoms: []string{"log-matching", claimedUnreceived},
		},
		{
			Name: MajorityCommits, Title: "only a majority commits", Area: Replication, Section: "§5.3", Nodes: 4,
			Needs: needs,
			About: "A leader's entry reaches at most half of the nodes.",
			Check: "committed-entries", Code: "not-acknowledged", Statements: []string{failure.RuleMajorityCopies},
		},
		{
			Name: LateReplies, Title: "late replies move nothing", Area: Replication, Section: "§5.3", Nodes: 5,
			Needs: needs,
			About: "Acknowledgements arrive after the leader's log has grown, and after it was replaced.",
			Check: "committed-entries", Code: "not-acknowledged", Statements: []string{failure.RuleMajorityCopies},
		},
		{
			Name: OwnTermCommits, Title: "only this term commits", Area: Replication, Section: "§5.4.2", Nodes: 3,
			Needs: needs,
			About: "A leader copies an entry of an earlier term to a bare majority (Figure 8).",
			Check: "committed-entries", Code: "earlier-term", Statements: []string{failure.RuleOwnTerm},
		},
	}
}

func durabilityRules() []Rule {
	return []Rule{
		{
			Name: DurableVotes, Title: "term and vote are durable", Area: Durability, Section: "Figure 2", Nodes: 3,
			Needs: Messages | Crashes,
			About: "A node loses power as it grants a vote, accepts a new leader, or wins with a slow disk.",
			Check: "durable-promises", Code: "term-forgotten",
			Statements: []string{failure.RulePersistVote, failure.RulePersistent},
		},
		{
			Name: DurableEntries, Title: "entries are durable", Area: Durability, Section: "Figure 2", Nodes: 3,
			Needs: Messages | Writes | Crashes,
			About: "A follower loses power as it acknowledges an entry, and a leader as it answers the client.",
			Check: "durable-promises", Code: "entry-forgotten", Statements: []string{failure.RuleSyncFirst},
			Symptoms: lostWrites(),
		},
		{
			Name: PowerFailure, Title: "writes survive an outage", Area: Durability, Section: "Figure 2", Nodes: 3,
			Needs: Writes | Crashes,
			About: "All nodes lose power as a write is acknowledged.",
			Check: "durable-promises", Code: "entry-forgotten", Statements: []string{failure.RuleSyncFirst},
			Symptoms: lostWrites(),
		},
		{
			Name: Snapshots, Title: "snapshots keep later entries", Area: Durability, Section: "§7", Nodes: 3,
			Needs: Messages | Writes | Crashes,
			About: "A snapshot reaches a follower that has acknowledged entries beyond it.",
			Check: "durable-promises", Code: "entry-forgotten", Statements: []string{failure.RuleKeepMatching},
		},
	}
}

func clientRules() []Rule {
	return []Rule{
		{
			Name: AnswerAfterCommit, Title: "answers follow the commit", Area: Clients, Section: "§5.3, §8", Nodes: 3,
			Needs:      Writes,
			About:      "Writes wait at an isolated leader, while a new leader commits other entries in their place.",
			Statements: []string{failure.RuleAnswerCommitted},
			Symptoms:   lostWrites(),
		},
		{
			Name: FreshReads, Title: "no stale reads", Area: Clients, Section: "§8", Nodes: 3, Needs: Writes | Reads,
			About: "Clients read at a deposed leader, also after late replies, at an isolated follower, and at a new leader.",
			Statements: []string{
				failure.RuleConfirmRead, failure.RuleCommitBeforeRead, failure.RuleApplyBeforeRead, failure.RuleReadIndex,
			},
			Symptoms: []string{"linearizability"},
		},
	}
}
