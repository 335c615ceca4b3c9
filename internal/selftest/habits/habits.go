package main

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/scenarios/subject"
)

// habits is a set of choices that Raft leaves to an implementation.
type habits uint32

const (
	// conflictTerm rejects an append with the first index of the conflicting term (Raft paper §5.3).
	conflictTerm habits = 1 << iota
	// stepBack ignores hints, and backs up by one entry per rejection (Figure 2).
	stepBack
	// smallAppends sends at most fewEntries per append.
	smallAppends
	// wholeTail sends all missing entries in every append.
	wholeTail
	// pipeline advances the next index when entries are sent.
	pipeline
	// bareHeartbeats sends heartbeats without a position in the log, and probes when their replies arrive.
	bareHeartbeats
	// commitNotice announces each new commit index at once.
	commitNotice
	// readyBatches sends all proposals of a batch in one append.
	readyBatches
	// parallelWrite sends a leader's entries while it writes them (Raft dissertation §10.2.1).
	parallelWrite
	// chunkedSnapshots sends a snapshot in chunks of chunkBytes (Figure 13).
	chunkedSnapshots
	// installsPrefix installs a snapshot of a prefix of its log, and keeps the entries after it (Figure 13).
	installsPrefix
	// volatileCommit forgets the commit index in a restart.
	volatileCommit
	// pagedApply hands out at most fewEntries committed entries per Ready.
	pagedApply
	// voteRetry repeats unanswered vote requests at the heartbeat interval.
	voteRetry
	// votesForLeader stores the term's leader as the vote of a follower that has not voted.
	votesForLeader
	// preVote supports the option pre_vote, and checkQuorum the option check_quorum.
	preVote
	checkQuorum
	// blockingWrites handles no input during a disk write.
	blockingWrites
	// singleInputs calls Ready after every input.
	singleInputs
	// withoutNoOp appends no entry after an election (Figure 2).
	withoutNoOp
	// lazyNoOp appends a no-op only if the new leader has uncommitted entries.
	lazyNoOp
	// dropsConflict deletes a conflicting previous entry, and all that follow it, when it rejects an append (§5.3).
	dropsConflict
	// hidesLeader never names the leader on odd nodes, and on the others only while the commit index is odd.
	hidesLeader
	// durableCommit lets a follower commit only its durable entries, also for a snapshot of a prefix of its log.
	durableCommit
	// fixedOptions uses PreVote and CheckQuorum whatever the scenario says.
	fixedOptions
	// concedes ends a campaign that a majority has refused.
	concedes
	// nextAfterCommit starts a new leader's next indexes after its commit index.
	nextAfterCommit
)

// habitNames is in the order of the constants.
var habitNames = []string{
	"conflict-term", "step-back", "small-appends", "whole-tail", "pipeline", "bare-heartbeats",
	"commit-notice", "ready-batches", "parallel-write", "chunked-snapshots", "installs-prefix", "volatile-commit",
	"paged-apply",
	"vote-retry", "votes-for-leader", "pre-vote", "check-quorum", "blocking-writes", "single-inputs",
	"without-no-op", "lazy-no-op", "drops-conflict", "hides-leader", "durable-commit", "fixed-options", "concedes",
	"next-after-commit",
}

const (
	fewEntries, usualEntries = 4, 64
	chunkBytes               = 256
)

func parseHabits(list string) (h habits, err error) {
	for name := range strings.FieldsFuncSeq(list, func(r rune) bool { return r == ',' }) {
		i := slices.Index(habitNames, name)
		if i < 0 {
			return 0, fmt.Errorf("unknown habit %q; choose from %s", name, strings.Join(habitNames, ", "))
		}
		h |= 1 << i
	}
	return h, nil
}

func (h habits) has(habit habits) bool { return h&habit != 0 }

func (h habits) stepped() subject.Stepped[*message] {
	s := subject.Stepped[*message]{
		Name: "habits", Batches: !h.has(singleInputs), Blocking: h.has(blockingWrites),
		Lacks: []string{subject.FlowControl},
		New:   func(host *subject.Host) (subject.Core[*message], error) { return newCore(host, h), nil },
	}
	if h.has(fixedOptions) {
		h |= preVote | checkQuorum
		s.Lacks = append(s.Lacks, subject.MixedOptions)
	}
	if !h.has(preVote) {
		s.Lacks = append(s.Lacks, subject.PreVote)
	}
	if !h.has(checkQuorum) {
		s.Lacks = append(s.Lacks, subject.CheckQuorum)
	}
	if h.has(smallAppends) {
		s.Lacks = append(s.Lacks, subject.GroupCommit)
	}
	return s
}
