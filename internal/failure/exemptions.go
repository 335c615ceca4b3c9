package failure

import "slices"

// Caveat is a named limit of what a run has shown. Results list the names of all three kinds under exemptions.
type Caveat struct {
	// Effect completes "this run", and Meaning is the entry in the manual.
	Name, Effect, Meaning string
}

// Caveats returns every caveat. A test of the reference fails if the source uses a name that is not among them, and
// each name in use needs a correct and a broken subject in internal/selftest/exemptions.
func Caveats() []Caveat { return slices.Concat(Premises(), MissingEvidence(), Exemptions(), Retired()) }

// Premises returns the conditions that are part of a check's own statement. The first nine are the premise, the
// healing and the bound of the progress check.
func Premises() []Caveat {
	return []Caveat{
		{"no-quorum", "ended without a quorum, so progress was not required",
			"Progress requires a running quorum, by the committed configuration and by each node's own."},
		{"data-lost", "ended without a quorum that has its data, so progress was not required",
			"Progress requires a quorum that has its data. A server that may have an empty log also needs a peer with " +
				"a damaged file."},
		{"fault-in-effect", "ended with a fault in effect, so progress was not required",
			"Progress requires a quorum with healthy links, clocks and disks, whose elections no faulty node disturbs. " +
				"Expect liveness to heal them first."},
		{"tight-timeouts", "had timeouts too tight for an election, so progress was not required",
			"A stall shows no bug if the timeouts are too tight for the latency. With liveness, the run is inconclusive."},
		{"timers-suspended", "altered a node's timers, which were not checked for that time",
			"A timer must be on time unless a fault forces or delays it, steps its clock, or slows its node."},
		{"timers-hidden", "had unknown voters, messages or timeouts, so timers were checked only in part",
			"A timer can be late only at a known voter, and only if all messages that may restart it are decoded. " +
				"Its limits need an election timeout that is declared or measured."},
		{"all-healed", "had all nodes healed instead of a bare quorum",
			"Liveness heals all nodes if a server may have an empty log, or have missed a membership change."},
		{"links-improved", "had the network's loss lowered before progress was checked",
			"Healing lowers the loss and reordering of the scenario's network to 20%. Its latency and bandwidth stay."},
		{"outsiders-muted", "had the nodes outside the healed quorum cut off",
			"Liveness cuts off the nodes outside the quorum, if they lack PreVote or CheckQuorum, or do not keep " +
				"time."},
		{"no-pre-vote", "got extra time to elect a leader without PreVote",
			"The bound of progress is four times as long without PreVote."},
		{"slow-elections", "got extra time to elect a leader on a slow network",
			"A healed quorum whose elections keep failing gets 400 more rounds, if the latency exceeds a quarter of the " +
				"range of timeouts, or of the time between a heartbeat and the shortest timeout."},
		{"backlog", "got extra time to replicate",
			"While a lagging node keeps gaining, the bound grows by a round trip and a heartbeat per entry. On the " +
				"wire, on a narrow link, and in a repair or a snapshot transfer, one step in eight rounds is enough. " +
				"A client's retries count only behind a slow state machine's backlog; if that is hidden, at most one " +
				"for each earlier request."},
		{"lossy-client", "got extra time for a client on a lossy link",
			"If the clients' link loses messages, the new client gets 40 more timeouts to repeat their failed requests."},
		{"slow-node", "gave its slow node full speed after a missed deadline",
			"A deadline that is missed while the odd node of a shape is slow shows no bug. The node gets its full " +
				"speed, and progress is required again."},
		{"recent-leader", "counted a leader that had just been lost",
			"For leader: elected, a leader counts that was lost within an election timeout of the end. If no roles " +
				"are visible, this holds for any deadline, and clients get two more timeouts to find the leader."},
		{"damaged-files", "booted a server from a damaged file, which may then exit or stall",
			"A server must keep running and serving only while its files are intact."},
		{"exit-after-disk-fault", "had a server exit after a disk fault, which is allowed",
			"A server may exit deliberately after a disk fault."},
		{"hung-after-disk-fault", "had to restart a server that panicked after a disk fault, and hung instead of exiting",
			"If progress stalls, a server is restarted whose deliberate panic after a disk fault ended only one thread."},
		{"lease-clocks", "had a clock fault, so the times of leases were not checked",
			"The times of etcd's leases are checked only without clock faults."},
		{"stale-reads", "did not check reads that may be stale",
			"Linearizability covers only the reads that the server file declares fresh."},
		{"writes-only-accepted", "had writes that were only accepted, and need not be committed",
			"A write must be committed only if its response says so. It does not with client.writes: early, or with " +
				"202 Accepted. Such a write counts from when a read returns it."},
		{"waived", "did not make the checks that the server file waives",
			"The key waive of the server file turns checks off. The result names each of them."},
	}
}

// Requested reports whether a premise only restates a fault, a setting or an expectation of the scenario.
func Requested(name string) bool {
	return slices.Contains([]string{
		"timers-suspended", "outsiders-muted", "no-pre-vote", "slow-elections", "lossy-client", "lease-clocks",
	}, name)
}

// MissingEvidence returns the ways in which a run can show too little for a part of a check.
func MissingEvidence() []Caveat {
	return []Caveat{
		{"logs-hidden", "did not show whether followers catch up",
			"Nothing shows whether followers catch up."},
		{"commit-hidden", "did not show whether the leader's last entries commit",
			"The leader's heartbeats have no commit index, so nothing shows that its last entries commit."},
		{"entries-by-other-rpc", "had entries that arrived outside AppendEntries",
			"A node received entries outside AppendEntries, so its appends do not bound its log."},
		{"several-groups", "had several Raft groups, not all of which were tested",
			"The nodes ran several Raft groups. A rule is provoked in the primary group and in those that its line " +
				"names. A write in no log of the primary group may be in another."},
		{"loyal-to-leader", "had a leader that ignored a candidate, which may be its design",
			"A node that hears from a leader may ignore a vote request and its term. That cannot be told from a missing " +
				"check of the term, so it counts as no test of higher-term."},
		{"members-as-answered", "took the members from the answers to its own requests",
			"The nodes do not report their configuration, so members only shows that the changes were confirmed. The " +
				"rule only-voters tests whom a leader counts."},
		{"no-client", "had no new client to check progress with",
			"The subject has no client, the run has no free client slot, or a lasting fault keeps clients from a " +
				"leader that needs a write to commit earlier entries."},
		{"leader-guessed", "used the node that acknowledged writes as a stand-in for the leader",
			"No roles are visible, so the leader is the node that last acknowledged a write."},
		{"replica-not-compared", "left a lagging replica out of the comparison",
			"A server that did not have to catch up never reported the others' digest."},
		{"unstable-snapshots", "compared only the results of the state machine, and not its state",
			"Your state machine's snapshots of one state differ in more than their order. Add a Digest method " +
				"that depends only on the state."},
		{"unordered-snapshots", "compared the state machine's snapshots regardless of their order",
			"Your state machine's snapshots list one state in different orders, so only results can show a wrong " +
				"order. Sort them, or add a Digest method."},
		{"clock-limited", "could not move the state machine's clock far, or at all",
			"Your state machine has a ticker; the child process with the fake clock could not start, died or stalled; " +
				"or Unjudged lists replicas-identical/clock. A dependence on the time may not show. The result names " +
				"the cause and its remedy."},
		{"no-model", "had no model, so a wrong result on which all replicas agree would pass",
			"The application has no Model. Results are compared only between copies of the state machine."},
		{"no-queries", "sent its reads to the built-in store, because the state machine had no queries",
			"Only the commands that the application's ReadOnly selects go through ReadIndex or a lease."},
		{"unseen-revisions", "skipped responses that depend on a compacted revision",
			"etcd compacted a revision that no client saw. Responses that depend on it are skipped."},
	}
}

// Exemptions returns the untested guesses about a subject's messages. Each weakens a check, and could hide a bug.
func Exemptions() []Caveat {
	return []Caveat{
		{"commit-index-as-length", "treated the commit index as a length",
			"The commit index seems to be a length, and no run has ruled out an early commit."},
		{"initial-commit-index", "checked only commit indexes above the initial one",
			"The commit index starts above the empty log, so only higher values are checked."},
		{"last-index-inexact", "allowed a vote request's last index to be a length",
			"A vote request's last index may be a length, and no run has shown whether it is."},
		{"whole-log-assumed", "assumed that appends carry the whole log",
			"Every append seems to carry the whole log, and no follower has confirmed that."},
		{"log-positions-ignored", "ignored the previous index of appends",
			"An append's previous index is no position in the log."},
		{"unelected-first-leader", "accepted a first leader without an election",
			"The first leader asked for no votes, and no entry shows a membership change."},
		{"commit-index-ignored", "ignored the commit index",
			"The commit index fits no numbering."},
		{"match-index-ignored", "ignored the match index",
			"The match index fits no numbering."},
		{"last-index-ignored", "ignored vote requests' last index",
			"A vote request's last index fits no numbering."},
		{"refusal-code-unknown", "could not tell a refusal from another kind of success",
			"Replies have a code instead of a boolean, so a node that counts a refusal as a yes may pass. Add a " +
				"boolean such as VoteGranted or Success."},
	}
}

// Retired returns the caveats that no run reports any longer. Saved results may still have them.
func Retired() []Caveat {
	return []Caveat{
		{"api-after-broken-revision", "checked etcd's API only up to a broken revision",
			"A broken revision of etcd is a failure. The result lists the later revisions as not checked."},
	}
}
