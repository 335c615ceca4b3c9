package main

import (
	"fmt"
	"slices"
	"strings"
)

// toggle is a bug or a correct variation. It is set before the node starts.
type toggle struct {
	name, description string
	on                bool
}

type toggles []*toggle

var bugs, quirks toggles

// Elections.
var (
	voteCleared         = bugs.add("vote-cleared", "an append from the leader clears the vote of the current term")
	stepDownClearsVote  = bugs.add("step-down-clears-vote", "a leader that loses its majority clears its vote")
	ownVoteForgotten    = bugs.add("own-vote-unrecorded", "a candidate does not record its vote for itself")
	stepBackClearsVote  = bugs.add("step-back-clears-vote", "a candidate clears its vote when the winner's append arrives")
	winnerClearsVote    = bugs.add("winner-clears-vote", "a candidate clears its vote as it begins to lead")
	refusalCounted      = bugs.add("refusal-counted", "a refusal counts as a vote")
	followerCountsVotes = bugs.add("follower-counts-votes", "a deposed candidate still counts its votes")
	lastTermCompacted   = bugs.add("last-term-compacted", "a voter takes an empty log after a snapshot for no log")
	fixedTimeout        = bugs.add("fixed-timeout", "every election timeout is the shortest one")
	noFailover          = bugs.add("no-failover", "a node that has followed a leader never campaigns")
	voteNeverCleared    = bugs.add("vote-never-cleared", "the vote is kept when a higher term begins")
	oldVoteCounted      = bugs.add("old-vote-counted", "a vote from an earlier election counts in the current one")
	voteCountedTwice    = bugs.add("vote-counted-twice", "each reply to a repeated vote request counts as a vote")
	halfWins            = bugs.add("half-wins", "half of an even cluster elects a leader")
	noLogComparison     = bugs.add("no-log-comparison", "a vote is granted without comparing logs")
	lengthBeforeTerm    = bugs.add("length-before-term", "logs are compared by length first, then by term")
	onlyTermCompared    = bugs.add("only-terms-compared", "logs are compared by their last term alone")
	allVotesAwaited     = bugs.add("all-votes-awaited", "a candidate counts its votes only once every node has replied")
	sameCandidateID     = bugs.add("same-candidate-id", "every candidate sends the same ID")
	noSecondElection    = bugs.add("no-second-election", "a candidate does not start a new election when it times out")
	heartbeatNoReset    = bugs.add("heartbeat-no-reset", "an append without entries does not reset the election timer")
	rejectionKeepsTimer = bugs.add("rejection-keeps-timer", "a rejected append does not reset the election timer")
	voteKeepsTimer      = bugs.add("vote-keeps-timer", "granting a vote does not reset the election timer")
	leaderTimesOut      = bugs.add("leader-times-out", "a leader campaigns when its election timer fires")
	deposedWithoutTimer = bugs.add("deposed-without-timer", "a deposed leader does not start its election timer")
)

// Terms.
var (
	voteReplyTermIgnored   = bugs.add("vote-reply-term-ignored", "a higher term in a vote reply is ignored")
	appendReplyTermIgnored = bugs.add("append-reply-term-ignored", "a higher term in an append reply is ignored")
	leaderKeepsRole        = bugs.add("leader-keeps-role", "a leader adopts a vote request's higher term and leads on")
	deposedKeepsRole       = bugs.add("deposed-keeps-role", "a higher term ends the heartbeats, but not the leader's role")
	appendTermIgnored      = bugs.add("append-term-ignored", "a node follows a leader without adopting its term")
	staleAppendAccepted    = bugs.add("stale-append-accepted", "an append of an earlier term is accepted")
	staleVoteGranted       = bugs.add("stale-vote-granted", "a vote request of an earlier term is granted")
	deposedReplicates      = bugs.add("deposed-leader-replicates", "a deposed leader sends appends in the new term")
	appendBuiltLater       = bugs.add("append-built-later", "a heartbeat keeps its term while it waits for the lock")
)

// Replication.
var (
	prevTermUnchecked   = bugs.add("prev-term-unchecked", "the term of the previous entry is not checked")
	prevIndexUnchecked  = bugs.add("prev-index-unchecked", "an append beyond the end of the log is accepted")
	lateAppendTruncates = bugs.add("late-append-truncates", "every append deletes the entries after its own")
	heartbeatTruncates  = bugs.add("heartbeat-truncates", "an append without entries deletes the entries after its place")
	suffixKept          = bugs.add("suffix-kept", "a conflicting entry is overwritten, and those after it are kept")
	heartbeatMovesMatch = bugs.add("heartbeat-moves-match", "a heartbeat's reply moves matchIndex to the end of the log")
	appendDuplicates    = bugs.add("append-duplicates", "a repeated append adds its entries again")
	conflictKept        = bugs.add("conflict-kept", "an entry that conflicts with the leader's is kept")
	noBacktracking      = bugs.add("no-backtracking", "nextIndex is not lowered when an append is rejected")
	rejectByError       = bugs.add("reject-by-error", "a mismatch is returned as an RPC error, which the leader ignores")
	lateReplyMovesMatch = bugs.add("late-reply-moves-match", "a reply moves matchIndex to the current end of the log")
	repliesAddUp        = bugs.add("replies-add-up", "each reply adds its request's entries to matchIndex")
	rejectionsAddUp     = bugs.add("rejections-add-up", "each rejection lowers nextIndex, even below 1")
	oldReplyCounted     = bugs.add("old-reply-counted", "a reply to an append of an earlier term moves matchIndex")
	matchNotReset       = bugs.add("match-not-reset", "matchIndex is kept from an earlier leadership")
)

// Commitment.
var (
	commitMinority   = bugs.add("commit-without-majority", "an entry commits with one copy less than a majority")
	commitOldTerm    = bugs.add("commit-old-term", "an entry of an earlier term commits by counting its copies")
	commitUnchecked  = bugs.add("commit-beyond-checked", "a follower commits entries that the append did not cover")
	commitNotLearned = bugs.add("commit-not-learned", "a follower ignores the leader's commit index")
)

// Durability.
var (
	termNotSaved       = bugs.add("term-not-saved", "the term is not saved")
	voteNotSaved       = bugs.add("vote-not-saved", "the vote is not saved")
	ownVoteNotSaved    = bugs.add("own-vote-not-saved", "a candidate saves its term, but not its vote for itself")
	truncationNotSaved = bugs.add("truncation-not-saved", "a follower does not save entries that replace its own")
	entriesNotSaved    = bugs.add("entries-not-saved", "a follower does not save the entries that it appends")
	savedAfterReply    = bugs.add("saved-after-reply", "state is saved in the background, after the reply")
	noFileSync         = bugs.add("no-file-sync", "a file is not synced before it is renamed")
	noDirSync          = bugs.add("no-dir-sync", "the directory is not synced after a rename")
)

// Snapshots.
var (
	snapshotDropsSuffix   = bugs.add("snapshot-drops-suffix", "installing a snapshot deletes the entries after it")
	compactionDropsSuffix = bugs.add("compaction-drops-suffix", "taking a snapshot deletes the entries after it")
	oldSnapshotInstalled  = bugs.add("old-snapshot-installed", "a late snapshot replaces newer state")
)

// Clients.
var (
	answerBeforeCommit = bugs.add("answer-before-commit", "a write is acknowledged once the leader has appended it")
	answerByIndex      = bugs.add("answer-by-index", "a request succeeds when any entry is applied at its index")
	oldReplyConfirms   = bugs.add("old-reply-confirms-read", "any reply that arrives after a read confirms the leadership")
	timeoutSucceeds    = bugs.add("timeout-succeeds", "a write whose time is up is acknowledged")
	localRead          = bugs.add("local-read", "a node that believes it is the leader reads its own state")
)

// Correct variations.
var (
	preVote           = quirks.add("prevote", "a node asks for pre-votes before it raises its term")
	noOp              = quirks.add("noop", "a new leader appends an empty entry")
	checkQuorum       = quirks.add("checkquorum", "a leader steps down when no majority answers")
	fastBacktrack     = quirks.add("fast-backtracking", "a rejection names the index at which to retry")
	dialPerCall       = quirks.add("dial-per-call", "each request has a connection of its own")
	oneConnection     = quirks.add("one-connection", "all requests to a node share one HTTP/2 connection")
	oneInFlight       = quirks.add("one-in-flight", "a leader sends a follower nothing while a request is unanswered")
	oneEntry          = quirks.add("one-entry", "an append carries at most one entry")
	onHeartbeat       = quirks.add("replicate-on-heartbeat", "new entries wait for the next heartbeat")
	serialClients     = quirks.add("serial-clients", "a node serves one client at a time")
	clientsPoll       = quirks.add("clients-poll", "a client's handler looks for its result every 50 ms")
	shortDeadlines    = quirks.add("short-deadlines", "requests and clients give up after the shortest election timeout")
	failOnStepDown    = quirks.add("fail-on-step-down", "a deposed leader ends the wait of its clients")
	askOnce           = quirks.add("ask-once", "a candidate does not repeat its vote requests")
	onlyFollowersVote = quirks.add("only-followers-vote", "a candidate or a leader refuses every vote in its term")
	stickyLeader      = quirks.add("sticky-leader", "a follower that has just heard from its leader ignores candidates")
)

// Options that change what a test can show, so they are not among the variations.
var (
	options toggles

	ownEntries           = options.add("own-entries", "a leader appends an entry at every fifth heartbeat")
	refusalResets        = options.add("refusal-resets-timer", "every vote request restarts the election timer")
	lastIndexFromZero    = options.add("last-index-from-zero", "a vote request counts entries from 0, and has 0 for none")
	saveErrorIgnored     = options.add("save-error-ignored", "a node that cannot save its state carries on")
	initialConfiguration = options.add("initial-configuration", "the first leader's first entry lists the members")
	bootstrapEntry       = options.add("bootstrap-entry", "every log begins with a configuration of term 0")
	hiddenMembers        = options.add("hidden-members", "each leader appends another configuration")
	blockingSenders      = options.add("blocking-senders", "one sender per peer waits for each reply, and skips requests")
	keepsLog             = options.add("keeps-log", "a leader does not compact what a responsive follower still needs")
	successorReplies     = options.add("successor-replies", "the reply to a TimeoutNow has the new term")
	refusalWithoutTerm   = options.add("refusal-without-term", "a bug: the refusal of an outdated append has term 0")
	commitStopsAtOld     = options.add("commit-stops-at-old", "a bug: an uncommitted entry of an old term blocks commits")
	heartbeatsStartOnce  = options.add("heartbeats-start-once", "a bug: only a first leadership starts the heartbeats")
	leaderIgnoresVotes   = options.add("leader-ignores-votes", "a leader ignores vote requests")
	disloyal             = options.add("disloyal", "with -members, no node protects its leader from candidates")
	leaderCompacts       = options.add("leader-compacts", "only a leader compacts its log")
	timerCompacts        = options.add("timer-compacts", "a node looks at its snapshot threshold only every five minutes")
	compactionRemovesLog = options.add("compaction-removes-log", "a bug: compaction removes the log before it saves it")
	rejectionLoop        = options.add("rejection-loop", "a bug: a rejected append is sent again at once, unchanged")
	ownCopyUncounted     = options.add("own-copy-uncounted", "a bug: a leader does not count its own copy of an entry")
	voteNamesLeader      = options.add("vote-names-leader", "a defeated candidate changes its vote to the winner")
	dropsConflict        = options.add("drops-conflict", "a rejection deletes the conflicting entry and all later ones")
	timeoutDrawnOnce     = options.add("timeout-drawn-once", "a node draws its election timeout when it starts")
)

func (ts *toggles) add(name, description string) *toggle {
	t := &toggle{name: name, description: description}
	*ts = append(*ts, t)
	return t
}

func (ts toggles) enable(names []string) error {
	for _, name := range names {
		i := slices.IndexFunc(ts, func(t *toggle) bool { return t.name == name })
		if i < 0 {
			return fmt.Errorf("unknown switch %q", name)
		}
		ts[i].on = true
	}
	return nil
}

// String gives one line per toggle: its name, a tab and its description.
func (ts toggles) String() string {
	var lines []string
	for _, t := range ts {
		lines = append(lines, t.name+"\t"+t.description+"\n")
	}
	return strings.Join(lines, "")
}
