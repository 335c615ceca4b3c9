package exemptions_test

const (
	// staleCandidate has n3 campaign with a log that lacks entries, although none of them is committed.
	staleCandidate = `duration: 2s
cluster: {nodes: 5}
clients: {count: 1, rate: 1/s, mix: {put: 100%}}
timeline:
  - {at: 0s, timeout: n1}
  - {during: 920ms..1s, partition: [[n1, n2], rest]}
  - {at: 930ms, burst: {requests: 10, within: 1ms}}
  - {during: 1s..1500ms, crash: n1}
  - {at: 1010ms, timeout: n3}`
	twoOutages = busy +
		"timeline: [{at: 0s, timeout: n1}, {during: 400ms..600ms, crash: n3}, {during: 1200ms..1400ms, crash: n3}]"
	// lastWrites ends with several entries that no later append follows.
	lastWrites = `duration: 1100ms
network: {latency: 20ms}
clients: {count: 1, rate: 0/s, mix: {put: 100%}}
timeline: [{at: 0s, timeout: n1}, {at: 1s, burst: {requests: 10, within: 1ms}}]`
)

const (
	earlyCommit    = "committed-entries/not-acknowledged"
	unloggedWrite  = "committed-entries/acknowledged-write-in-no-log"
	gapAccepted    = "log-matching/accepted-without-previous"
	falseClaim     = "leader-completeness/claimed-unreceived-entry"
	twoCommands    = "leader-append-only/sent-two-commands"
	minorityLeader = "election-safety/minority-leader"
)

var usual = setup{subject: "wire usual"}

var wirePairs = []pair{{
	name: "commit-index-as-length", correct: setup{"wire commit-length", led},
	denied: setup{subject: "wire literal:commit-length"}, falseAlarm: earlyCommit,
	twins: []twin{
		{bug: "commits-on-send", fails: earlyCommit},
		{setup: usual, bug: "commits-one-ahead", exposedIn: visible, fails: "refinement/uncommitted-announced"},
	},
}, {
	name: "initial-commit-index", correct: setup{"wire commit-from-1", led},
	denied: setup{subject: "wire literal:commit-from-1"}, falseAlarm: earlyCommit,
	twins: []twin{{setup: usual, bug: "commits-on-send", fails: earlyCommit}},
}, {
	name: "commit-index-ignored", correct: setup{"wire commit-from-100", led},
	denied: setup{subject: "wire literal:commit-from-100"}, falseAlarm: earlyCommit,
	twins: []twin{{bug: "commits-on-send", exposedIn: usual, fails: earlyCommit}},
}, {
	name: "match-index-ignored", correct: setup{"wire match-from-100", twoOutages},
	denied: setup{subject: "wire literal:match-from-100"}, falseAlarm: "log-matching/acknowledged-unsent",
	twins: []twin{{bug: "accepts-gaps", exposedIn: usual, fails: gapAccepted}},
}, {
	name: "last-index-inexact", correct: setup{"wire last-length", staleCandidate},
	denied: setup{subject: "wire literal:last-length"}, falseAlarm: falseClaim,
	twins: []twin{{bug: "compares-only-terms", fails: "leader-completeness/vote-for-stale-log"}},
}, {
	name: "last-index-ignored", correct: setup{"wire last-from-100", staleCandidate},
	denied: setup{subject: "wire literal:last-from-100"}, falseAlarm: falseClaim,
	twins: []twin{{bug: "compares-only-terms", fails: "leader-completeness/vote-without-log-position"}},
}, {
	name: "whole-log-assumed", correct: setup{"wire whole-log", led},
	denied: setup{subject: "wire literal:whole-log"}, falseAlarm: "(leader-append-only|committed-entries)/",
	twins: []twin{{bug: "commits-on-send", fails: earlyCommit}},
}, {
	name: "log-positions-ignored", correct: setup{"wire segments", twoOutages},
	denied: setup{subject: "wire literal:segments"}, falseAlarm: twoCommands,
	twins: []twin{{bug: "accepts-gaps", exposedIn: usual, fails: gapAccepted}},
}, {
	name: "unelected-first-leader", correct: setup{"wire founding-rpc", led},
	denied: setup{subject: "wire literal:founding-rpc"}, falseAlarm: minorityLeader,
	twins: []twin{{bug: "commits-on-send", exposedIn: usual, fails: earlyCommit}},
}, {
	name: "refusal-code-unknown",
	correct: setup{"wire two-success-codes", `duration: 2s
cluster: {nodes: 5}
timeline:
  - {during: 0s..100ms, cut: {from: n2, to: [n1, n5]}}
  - {during: 0s..100ms, cut: {from: all, to: n2}}
  - {at: 10ms, timeout: n2}
  - {at: 50ms, timeout: n1}`},
	denied: setup{subject: "wire second-code-as-refusal"}, falseAlarm: minorityLeader,
	twins: []twin{
		{setup: setup{subject: "wire refusal-code"}, bug: "counts-refusals", exposedIn: usual, fails: minorityLeader},
		{
			setup: setup{subject: "wire unpaired-refusal-code"},
			bug:   "counts-refusals", exposedIn: usual, fails: minorityLeader,
		},
	},
}, {
	name: "commit-hidden", correct: setup{"wire bare-heartbeats write-only", lastWrites},
	denied: setup{subject: "wire stale-heartbeats write-only"}, falseAlarm: "progress/not-committed",
	twins: []twin{{bug: "stops-announcing", exposedIn: usual, fails: "progress/not-committed"}},
}, {
	name: "entries-by-other-rpc", correct: setup{"wire catch-up-rpc", twoOutages},
	denied: setup{subject: "wire encoded-catch-up-rpc"}, falseAlarm: "log-matching/",
	twins: []twin{{bug: "accepts-gaps", exposedIn: usual, fails: gapAccepted}},
}, {
	name: "several-groups", correct: setup{"wire two-groups write-only", led},
	denied: setup{subject: "wire literal:two-groups write-only"}, falseAlarm: unloggedWrite,
	twins: []twin{{bug: "drops-some-writes", exposedIn: setup{subject: "wire usual write-only"}, fails: unloggedWrite}},
}}
