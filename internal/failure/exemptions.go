package failure

// Exemption is a named reason for which a check is weakened. Results list the names.
type Exemption struct{ Name, Meaning string }

// Exemptions returns every exemption. A test of the reference fails if the source uses a name that is not listed here.
func Exemptions() []Exemption {
	return []Exemption{
		{"no-quorum", "Progress is not checked: too few voters run, by the committed configuration or by a node's own."},
		{"data-lost", "Progress is not checked: too few voters have their data, or a server that may have an empty log " +
			"lacks a peer with a damaged file."},
		{"fault-in-effect", "Progress is not checked: a link, clock or disk is left faulty. Expect liveness to check such " +
			"a run."},
		{"tight-timeouts", "Progress is not checked: the timeouts leave no time for an election."},
		{"all-healed", "More than a quorum was healed: a server may have an empty log, or have missed a membership change."},
		{"links-improved", "The healed links are faster or less lossy than the scenario's network."},
		{"outsiders-muted", "Nodes outside the healed quorum were cut off, because they lack PreVote or CheckQuorum, or do " +
			"not keep time."},
		{"no-pre-vote", "Without PreVote, the quorum has four times the bound."},
		{"backlog", "Each replicated entry adds a round trip and a heartbeat, up to ten bounds. On the wire, the wait also " +
			"continues while, every four rounds, an entry is replicated or committed, or a leader's search for a " +
			"follower's last matching entry moves back."},
		{"logs-hidden", "Nothing shows whether followers catch up."},
		{"commit-hidden", "The leader's heartbeats have no commit index, so nothing shows that its last entries commit."},
		{"entries-by-other-rpc", "A node received entries outside AppendEntries, so its appends do not bound its log."},
		{"several-groups", "The nodes ran several Raft groups. A rule is provoked in the primary group and in those that " +
			"its line names. A write in no log of the primary group may be in another."},
		{"no-client", "The subject has no client, or the run has no free client slot."},
		{"recent-leader", "For leader: elected, a leader counts that was lost within an election timeout of the end. If no " +
			"roles are visible, this holds for any deadline, and clients get two more timeouts to find the leader."},
		{"leader-guessed", "No roles are visible, so the leader is the node that last acknowledged a write."},
		{"writes-only-accepted", "A client that only writes gets 202 Accepted, so its writes need not be committed."},
		{"stale-reads", "Reads that the server file allows to be stale were left out of the history."},
		{"damaged-files", "A server booted from a damaged file, so it may exit or stall."},
		{"replica-not-compared", "A server that did not have to catch up never reported the others' digest."},
		{"exit-after-disk-fault", "A server exited deliberately after a disk fault."},
		{"commit-index-as-length", "The commit index seems to be a length, and no run has told that from an early commit."},
		{"initial-commit-index", "The commit index starts above the empty log, so only higher values are checked."},
		{"last-index-inexact", "A vote request's last index may be a length, and no run has shown whether it is."},
		{"whole-log-assumed", "Every append seems to carry the whole log, and no follower has confirmed that."},
		{"log-positions-ignored", "An append's previous index is no position in the log."},
		{"unelected-first-leader", "The first leader asked for no votes, and no entry shows a membership change."},
		{"commit-index-ignored", "The commit index fits no numbering."},
		{"match-index-ignored", "The match index fits no numbering."},
		{"last-index-ignored", "A vote request's last index fits no numbering."},
		{"unseen-revisions", "etcd compacted a revision that no client saw. Responses that depend on it are skipped."},
		{"api-after-broken-revision", "etcd's members disagree about a revision, or a write departs from the model. Only " +
			"earlier revisions are checked."},
		{"lease-clocks", "The scenario has a clock fault, so the times of etcd's leases are not checked."},
	}
}
