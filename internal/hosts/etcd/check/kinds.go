package check

import (
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/internal/util/etcdwatch"
)

// define registers a way to fail. Text is the one-line message, and OtherText the evidence for it. Count is the
// revision concerned, and To the time at which a client could know.
func define[Code ~string](code Code, rule string) *failure.Kind {
	return failure.Define(failure.Kind{
		Check: script.API, Code: string(code), Rule: rule, Detail: "{text}", Summary: "{text}; {other_text}",
	})
}

// Revisions.
var (
	rejectedWrite = define("rejected-write-applied",
		"in etcd, a request completes entirely or not at all, and does so on every member")
	revisionsDiverge = define("revisions-diverge", "in etcd, a write has the same revision on every member")
	revisionReused   = define("revision-reused",
		"in etcd, a completed write is durable, and no other write gets its revision")
	membersDiffer = define("members-differ",
		"in etcd, a key has the same version, creation revision and lease on every member")
	hashesDiffer  = define("hashes-differ", "in etcd, members at the same revision hold the same history")
	appliedBehind = define("applied-index-behind",
		"in etcd, a member that has answered a linearizable read has applied all that was committed before")
	staleRead = define("stale-read",
		"in etcd, a linearizable request sees every revision that existed when it was sent")
	revisionGoesBack = define("revision-goes-back",
		"in etcd, a write gets a higher revision than all that existed when it was sent")
	appliedTwice      = define("write-applied-twice", "in etcd, a request takes effect at most once")
	unrequestedWrite  = define("unrequested-write", "in etcd, a key changes only as a request specifies")
	unrequestedDelete = define("unrequested-delete",
		"in etcd, a key is deleted only by a request, or with the lease that it is attached to")
)

// Responses.
var (
	wrongRange  = define("wrong-range", "in etcd, a range returns the keys as they were at its revision")
	wrongBranch = define("wrong-branch",
		"in etcd, a transaction evaluates its comparisons on the revision that precedes it")
	wrongResult = define("wrong-write-result",
		"in etcd, a write reports the keys that it has replaced or deleted")
	wrongChanges = define("wrong-changes",
		"in etcd, a write changes exactly the keys that it names, in order and in one revision")
	compactionUndone = define("compacted-revision-served",
		"in etcd, a revision is available until it is compacted, and never afterwards")
)

// Watches.
var (
	watchRepeats    = define(etcdwatch.Repeated, "in etcd, an event never appears on a watch twice")
	watchDisordered = define(etcdwatch.Disordered, "in etcd, the events of a watch are ordered by revision")
	watchSplits     = define(etcdwatch.Split, "in etcd, the events of a revision arrive in one response")
	watchEarlyEvent = define(etcdwatch.BeforeStart, "in etcd, a watch begins at its start revision")
	watchWrongEvent = define("watch-wrong-event",
		"in etcd, a watch receives the changes that its keys and filters select, and no others")
	watchWrongPrevious = define("watch-wrong-previous",
		"in etcd, prev_kv is the key before the event, unless that has been compacted")
	watchMisses         = define(etcdwatch.Missed, "in etcd, a watch drops no event within the history window")
	watchMissesAtWindow = define("watch-misses-event-at-compaction",
		"in etcd, a compaction keeps its own revision, so a watch still receives the events of that revision")
	watchSkipsCompacted = define("watch-skips-compacted-events",
		"in etcd, a watch whose next events have been compacted is canceled")
	watchCanceled = define("watch-canceled-needlessly",
		"in etcd, a compaction cancels only the watches that need an earlier revision")
	watchStalls = define("watch-stalls", "in etcd, a healthy member delivers the events that it has applied")

	progressEarly = define(etcdwatch.Overtaken,
		"in etcd, a progress notification means that all events up to its revision have been delivered")
	progressForNewWatch = define("progress-predates-watch",
		"in etcd, a progress notification holds for every watch that has been created on its stream")
	progressGoesBack = define(etcdwatch.ProgressGoesBack,
		"in etcd, a progress notification is not older than what the watch has received")
	progressBeforeStart = define(etcdwatch.ProgressBeforeStart,
		"in etcd, a watch can be resumed after the last revision that it received, so none precedes its start")
)

// Leases.
var (
	leaseEndsEarly = define("lease-expires-early",
		"in etcd, a lease expires only after a whole TTL without a keep-alive")
	leaseOldLeader = define("lease-renewed-by-old-leader",
		"in etcd, an acknowledged keep-alive renews the lease for the TTL in its response")
	leaseOverdue   = define("lease-does-not-expire", "in etcd, a lease expires after a TTL without a keep-alive")
	leaseKeepsKeys = define("lease-keeps-keys", "in etcd, the end of a lease deletes all its keys in one revision")
	leaseRevived   = define("lease-revived", "in etcd, a lease that has ended cannot be renewed or given keys")
	leaseWrongTTL  = define("lease-wrong-ttl",
		"in etcd, a lease keeps the TTL that was granted, and only an election extends it")
)
