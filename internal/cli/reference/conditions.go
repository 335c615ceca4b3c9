package reference

// conditions says when a failure is reported, by ID, where its message does not.
var conditions = map[string]string{
	"election-safety/two-leaders": "On the wire, two nodes send appends, heartbeats or snapshots in one " +
		"term.",
	"election-safety/minority-leader": "On the wire, a node acts as leader before the votes of a majority " +
		"have reached it.",

	"leader-append-only/sent-two-logs": "A leader's messages, its vote request included, give one index two " +
		"terms.",
	"leader-append-only/sent-two-commands": "A leader's messages give one index two commands.",
	"leader-append-only/sent-no-previous-term": "A warning. A follower rejects an append after an entry that it " +
		"has acknowledged, and the append gives that entry a term of 0 or less. Usually the leader has compacted the " +
		"entry. That is harmless if it also sends a snapshot.",
	"log-matching/sent-entries-with-gap": "The index in an entry is beyond its position in the append, although " +
		"earlier appends were consistent. Usually the leader sends only its newest entry, instead of all from nextIndex.",

	"state-machine-safety/snapshot-outdated": "With --lab, a snapshot on the apply channel moves the service " +
		"backwards. Usually two goroutines send on the channel, or a late InstallSnapshot is accepted.",
	"linearizability/late-retry-repeated": "With --lab, a server applies a request again after it has restored a " +
		"snapshot. Usually the snapshot lacks the table of each clerk's latest request.",
	"linearizability/current-put-rejected": "With --lab, a Put returns ErrVersion or ErrNoKey, although only that " +
		"Put can have replaced its version. Usually an earlier attempt has succeeded, and the clerk does not count " +
		"a lost reply or ErrWrongLeader as an attempt.",
	"no-panic/call-blocked": "With --lab, a call into the solution does not return. Usually a goroutine holds the " +
		"lock while it sends on the apply channel, waits for a reply or locks again.",

	"log-matching/entries-differ": "Two logs, or the appends of two leaders, have the same index and term " +
		"with different commands.",
	"log-matching/sent-different-prefix": "Two leaders send the same index and term after different entries.",
	"log-matching/accepted-without-previous": "A follower acknowledges a log with an entry that it neither received " +
		"nor created.",
	"log-matching/acknowledged-unsent": "A match index exceeds both what that leader sent in that term and " +
		"what can be committed.",

	"leader-completeness/vote-for-stale-log": "A node votes for a log that is behind an entry that it holds from an " +
		"earlier term.",
	"leader-completeness/vote-for-stale-log-after-restart": "A node votes for a log that is behind an entry that it " +
		"acknowledged before a restart.",
	"leader-completeness/claimed-unreceived-entry": "A candidate's last entry is one that it neither received nor " +
		"created.",
	"leader-completeness/elected-with-short-log": "A leader's vote request ends below an index committed in an earlier " +
		"term.",

	"leader-completeness/vote-without-log-position": "Vote requests show no usable log position, and a node votes " +
		"for a candidate that never received one of its entries.",
	"leader-completeness/elected-without-entry": "Vote requests show no usable log position, and a leader lacks a " +
		"committed entry.",

	"committed-entries/answered-before-commit":      "A client's write is acknowledged before its entry has committed.",
	"committed-entries/acknowledged-write-replaced": "The entry with an acknowledged write's value is replaced.",
	"committed-entries/acknowledged-write-in-no-log": "No entry has an acknowledged write's value, although three " +
		"other acknowledged writes are visible.",

	"committed-entries/not-acknowledged": "A leader announces a commit index that no majority has acknowledged, " +
		"in its term or an earlier one.",
	"committed-entries/earlier-term": "The majority has only entries of earlier terms. On the wire, an entry " +
		"that every voter has is exempt.",
	"committed-entries/replaced":         "A later leader has an entry of another term at a committed index.",
	"committed-entries/command-replaced": "A later leader has another command at a committed index.",

	"durable-promises/two-votes": "A node votes for two candidates in a term. Its own campaign counts " +
		"within one boot.",
	"durable-promises/second-vote-for-leader": "A warning. A node's second vote goes to the leader whose append it has " +
		"received. The test of one-vote-per-term then asks with a third candidate, in a cluster of five. If the " +
		"cluster cannot have that size, the vote fails as two-votes.",
	"durable-promises/two-votes-across-restart": "A node votes for two candidates in a term, with a restart in between. " +
		"Its own campaign counts once it has led.",
	"durable-promises/term-forgotten": "After a restart, a node acts in a term below one in which it voted, " +
		"accepted an append or led.",
	"durable-promises/entry-forgotten": "After a restart, a node's vote request or rejection shows that it " +
		"lacks an entry that it holds.",
	"durable-promises/entry-deleted": "Without a restart, a node's vote request or rejection shows that it lacks an " +
		"entry that it holds. Rejecting its latest acknowledged index in the same term counts.",

	"monotonic/answered-in-earlier-term": "A node answers in a term below one that it had sent before the request " +
		"arrived, or grants its vote to an outdated request.",
	"monotonic/refused-without-term": "A node rejects an append of a term that it has left, with a reply of term 0.",
	"monotonic/sent-entry-from-later-term": "A leader's message carries or follows an entry of a later term than " +
		"its own.",

	"linearizability/wrong-read": "A read returned a value that no order of the operations allows.",
	"linearizability/wrong-cas": "A compare-and-swap had a result that no order of the operations " +
		"allows.",
	"linearizability/no-valid-order":   "No order of the operations on a key explains their results.",
	"linearizability/budget-exhausted": "The search for an order used all its steps.",

	"no-panic/hang":         "A Go core does not return from a call.",
	"no-panic/process-exit": "A Go core ends its process.",

	"unchecked/cannot-check": "Your scenario expects something that the run could not check.",

	"replicas-identical/different-digest": "Two servers report one index with different hashes, for four election " +
		"timeouts.",
	"replicas-identical/different-value": "Two nodes, each as the leader of an idle cluster, return different " +
		"values or versions of a key.",
	"replicas-identical/different-value-after-recovery": "The same, after a restart or a snapshot.",
	"replicas-identical/nondeterministic-apply": "New copies of your state machine disagree after the same " +
		"commands.",
	"replicas-identical/different-after-restore": "A restored copy of your state machine has another result or state " +
		"than new copies that apply the same commands.",
	"replicas-identical/different-machine": "A copy of your state machine differs after taking a snapshot, or in a " +
		"way that new copies do not repeat.",
	"replicas-identical/snapshot-overwritten": "The bytes that your state machine has returned as a snapshot " +
		"change afterwards.",
	"replicas-identical/query-changes-state": "A copy of your state machine differs after answering a query, " +
		"which only one replica gets.",
	"linearizability/wrong-result": "The model rejects a result of your state machine, with the commands in log order.",
	"replicas-identical/behind":    "A node's applied index stays below another's.",
	"replicas-identical/lasting-difference": "The hashes of two servers stay different, and the digest has no " +
		"index.",
	"replicas-identical/no-digest": "The digest's steps fail on one node for at least 10 s, but succeed on another.",

	"workload/command-failed": "A command exits with a code other than 0, or dies of a signal. After " +
		"a failed first_ command, no other runs.",
	"workload/command-hung": "A command is still running after workload.timeout without faults.",

	"progress/never-worked": "Native programs elected no leader or served no request in the whole run.",

	"progress/catch-up-keeps-failing": "A follower keeps rejecting the same appends, or gets more snapshots.",
	"progress/membership-change-slow": "A repeated change that nothing obstructs takes far too long.",

	"progress/livelock":              "Servers exchange packets in a tight loop, and answer no request.",
	"progress/node-down":             "A healed node has stopped.",
	"progress/no-campaign":           "No node campaigns.",
	"progress/no-winner":             "No candidate wins.",
	"progress/best-log-removed":      "The node with the most recent log is no member of its own configuration.",
	"progress/not-committed":         "The leader does not commit its log.",
	"progress/joint-configuration":   "The leader does not leave a joint configuration.",
	"progress/not-following":         "A node is not in the leader's term, names another leader, or is silent.",
	"progress/catch-up-slow":         "A follower that nothing obstructs takes far too long to catch up.",
	"progress/election-slow":         "An election that nothing obstructs takes far too long.",
	"progress/failovers-slow":        "A warning: a campaign has far more slow failovers than its settings predict.",
	"progress/split-votes-frequent":  "A warning: a campaign has far more split votes than its settings predict.",
	"progress/winners-lead-late":     "A warning: in a campaign, the winners of elections are often slow to lead.",
	"progress/transfer-fails":        "A leadership transfer that nothing obstructs fails.",
	"progress/follower-rejects":      "On the wire, a follower keeps rejecting appends.",
	"progress/follower-not-applying": "A follower has the whole log, but does not commit or apply it.",
	"progress/session-rejected":      "The new client's request for a session is rejected.",
	"progress/session-unanswered":    "The new client's request for a session gets no answer.",
	"progress/write-rejected":        "The new client's write is rejected.",
	"progress/write-unanswered":      "The new client's write gets no answer.",
	"progress/cas-rejected":          "The new client's compare-and-swap is rejected.",
	"progress/cas-unanswered":        "The new client's compare-and-swap gets no answer.",
	"progress/read-rejected":         "The new client's read is rejected.",
	"progress/read-unanswered":       "The new client's read gets no answer.",

	"api/rejected-write-applied": "A request failed with a definite error, but a member applied it.",
	"api/revisions-diverge":      "One write has different revisions on two members.",
	"api/revision-reused":        "Two writes have the same revision, so one was lost.",
	"api/members-differ": "Members differ in the version, creation revision or lease that a write " +
		"left.",
	"api/hashes-differ": "HashKV differs at the same revision and compaction revision.",
	"api/applied-index-behind": "After a linearizable read, Status has an applied index below an earlier " +
		"commit index.",
	"api/stale-read": "A linearizable request missed a revision that a client had seen before it " +
		"was sent.",
	"api/revision-goes-back":  "A write got a revision that is not above those seen before it was sent.",
	"api/write-applied-twice": "A revision repeats a put.",
	"api/unrequested-write":   "A revision holds a put that no request can have made.",
	"api/unrequested-delete":  "A key was deleted by neither a request nor the end of its lease.",
	"api/wrong-range":         "A range differs from the model.",
	"api/wrong-branch":        "A comparison differs from the model.",
	"api/wrong-write-result":  "A write's previous values or count differ from the model.",
	"api/wrong-changes":       "The events of a revision differ from the write that created it.",
	"api/compacted-revision-served": "A revision was available after its compaction was acknowledged or " +
		"reported.",
	"api/watch-repeats-event":              "A watch received an event twice.",
	"api/watch-out-of-order":               "A watch received events out of order.",
	"api/watch-splits-revision":            "The events of one revision came in several responses.",
	"api/watch-before-start":               "An event precedes the start revision.",
	"api/watch-wrong-event":                "An event did not happen, or was not selected.",
	"api/watch-wrong-previous":             "An event's prev_kv is wrong.",
	"api/watch-misses-event":               "A watch passed an event without receiving it.",
	"api/watch-misses-event-at-compaction": "A watch passed an event at the compaction revision without receiving it.",
	"api/watch-skips-compacted-events": "A watch passed events where it should have been canceled for a " +
		"compaction.",
	"api/watch-canceled-needlessly": "A watch was canceled for a compaction that did not affect it.",
	"api/watch-stalls": "At the end, a watch lacked events although its member had served them to " +
		"reads for 750 ms. The limit is raftsim's; etcd sets none.",
	"api/progress-too-early": "A progress notification overtook events.",
	"api/progress-goes-back": "A progress notification is older than earlier responses.",
	"api/progress-predates-watch": "A progress notification that was requested before a watch was created " +
		"overtook its events.",
	"api/progress-before-start": "A notification precedes the start revision, so a client would resume too " +
		"early.",
	"api/lease-expires-early": "A lease ended less than a TTL after its grant or an acknowledged " +
		"keep-alive.",
	"api/lease-renewed-by-old-leader": "A lease ended less than a TTL after a keep-alive that was acknowledged in " +
		"a term that had already ended.",
	"api/lease-does-not-expire": "An undisturbed leader served writes for 4 s after a lease ran out, and " +
		"left its keys. The limit is raftsim's; etcd sets none.",
	"api/lease-keeps-keys": "An ended lease still had a key.",
	"api/lease-revived": "An ended lease got a new key, or was renewed by a leader that had applied " +
		"its end. By design, a 3.7 leader renews a revoked lease until it applies that entry itself (etcd pull request " +
		"20589).",
	"api/lease-wrong-ttl": "A response has a TTL that the grant and an election cannot explain.",
}
