package exemptions_test

const (
	busy      = "duration: 2s\nclients: {count: 4, rate: 10/s, timeout: 100ms, mix: {put: 100%}}\n"
	led       = busy + "timeline: [{at: 0s, timeout: n1}]"
	liveness  = "\nexpect: {liveness: core}"
	protected = "\ncluster: {pre_vote: true, check_quorum: true}"

	// oneEligible leaves a bare quorum in which only n1 can win.
	oneEligible = `duration: 1s
cluster: {nodes: 9}
clients: {count: 1, rate: 20/s, mix: {put: 100%}}
timeline:
  - {at: 0s, timeout: n1}
  - {at: 300ms, crash: [n2, n3, n4, n5]}
  - {at: 900ms, crash: n1}
  - {at: 900ms, wipe: [n6, n7, n8, n9]}`
	// longBacklog leaves n2 to fetch its entries one round trip at a time.
	longBacklog = `duration: 8s
cluster: {nodes: 3, pre_vote: true, max_inflight: 1, max_entries: 1}
network: {latency: 20ms}
clients: {count: 1, rate: 1/s, timeout: 1m}
timeline:
  - {at: 0s, network: {latency: 100us}}
  - {at: 0s, timeout: n1}
  - {at: 1s, crash: n2}
  - {at: 2s, burst: {requests: 1000, within: 5s}}
  - {at: 7900ms, wipe: n3}`
	splitVotes = `seeds: 1..20
duration: 1s
cluster: {nodes: 7, election_timeout: 150ms..158ms, pre_vote: true}
network: {latency: 15ms}
timeline: [{at: 500ms, crash: all}]`
	lossyClients = `seeds: 1..20
duration: 12s
cluster: {pre_vote: true}
network: {loss: 20%}
clients: {count: 4, rate: 40/s, timeout: 10s, keys: 4, mix: {get: 30%, put: 40%, cas: 30%}}
timeline: [{at: 0s, crash: [n1, n2]}]`
	// usualBound is a little more than the bound of progress, and is never extended.
	usualBound = "\nexpect: {liveness: {within: 14s}}"
)

var (
	visible   = setup{subject: "raft"}
	faultFree = setup{scenario: busy}
)

var progressPairs = []pair{{
	name: "no-quorum", correct: setup{"raft", busy + "timeline: [{at: 1s, crash: [n1, n2]}]"},
	denied: setup{"raft concealed-loss-of-n1-n2", busy}, falseAlarm: "progress/",
	twins: []twin{
		{bug: "stops-committing", exposedIn: faultFree, fails: "progress/"},
		{setup: faultFree, bug: "followers-halt", fails: "no-panic/halt"},
	},
}, {
	name: "data-lost", correct: setup{"raft", busy + "origin: fuzz\ntimeline: [{at: 1s, wipe: [n1, n2]}]" + liveness},
	denied: setup{"raft concealed-loss-of-n1-n2", busy + "origin: fuzz" + liveness}, falseAlarm: "progress/",
	twins: []twin{
		{bug: "stops-committing", exposedIn: faultFree, fails: "progress/"},
		{
			setup: setup{scenario: busy + "timeline: [{at: 1s, crash: all}]" + liveness},
			bug:   "erases-files", fails: "no-panic/boot-refused",
		},
	},
}, {
	name: "fault-in-effect", correct: setup{"raft", busy + "timeline: [{at: 1s, partition: [[n1], [n2], [n3]]}]"},
	denied: setup{"raft concealed-partition", busy}, falseAlarm: "progress/",
	twins: []twin{
		{bug: "stops-committing", exposedIn: faultFree, fails: "progress/"},
		{
			setup: setup{scenario: busy + "timeline: [{at: 1s, partition: [[n1], rest]}]"},
			bug:   "commit-needs-all", fails: "progress/",
		},
	},
}, {
	name: "tight-timeouts", correct: setup{"raft", busy + "timeline: [{at: 1s, network: {latency: 1s}}]"},
	denied: setup{"raft opaque concealed-latency", busy}, falseAlarm: "progress/",
	twins: []twin{
		{bug: "stops-committing", exposedIn: faultFree, fails: "progress/"},
		{setup: setup{scenario: busy + "network: {latency: 20ms}"}, bug: "timeouts-too-short", fails: "progress/"},
	},
}, {
	name: "all-healed",
	correct: setup{
		"raft opaque empty-log-waits-for-all own-membership", busy + "timeline: [{at: 0s, crash: all}]" + liveness,
	},
	denied: setup{subject: "raft opaque empty-log-waits-for-all"}, falseAlarm: "progress/",
	twins: []twin{
		{bug: "stops-electing", fails: "progress/"},
		{
			bug: "commit-needs-all", fails: "progress/",
			exposedIn: setup{scenario: busy + "timeline: [{at: 1500ms, crash: n1}]"},
		},
	},
}, {
	name: "links-improved", correct: setup{"raft", busy + "network: {loss: 95%}" + liveness},
	denied: setup{"raft concealed-loss", busy + liveness}, falseAlarm: "progress/",
	twins: []twin{{bug: "stops-committing", fails: "progress/"}},
}, {
	name: "outsiders-muted", correct: setup{"raft", busy + liveness},
	denied: setup{"raft without-pre-vote waives-promises", busy + protected + liveness}, falseAlarm: "progress/",
	twins: []twin{{bug: "commit-needs-all", fails: "progress/"}},
}, {
	name: "no-pre-vote", correct: setup{"raft n1-is-unlucky", oneEligible + liveness},
	denied: setup{scenario: oneEligible + usualBound}, falseAlarm: "progress/",
	twins: []twin{{bug: "stops-electing", fails: "progress/"}},
}, {
	name: "slow-elections", rare: true, correct: setup{"raft", splitVotes + liveness},
	denied: setup{scenario: splitVotes + "\nexpect: {liveness: {within: 8s}}"}, falseAlarm: "unchecked/cannot-check",
	twins: []twin{{
		setup: setup{scenario: busy + "network: {latency: 30ms}\ntimeline: [{at: 1s, crash: all}]" + liveness},
		bug:   "stops-electing", fails: "progress/no-winner",
	}},
}, {
	name: "backlog", correct: setup{"raft", longBacklog + liveness},
	denied: setup{scenario: longBacklog + usualBound}, falseAlarm: "progress/",
	twins: []twin{{bug: "catch-up-stops", fails: "progress/"}},
}, {
	name: "lossy-client", rare: true, correct: setup{"raft", lossyClients + liveness},
	denied: setup{scenario: lossyClients + usualBound}, falseAlarm: "progress/",
	twins: []twin{{bug: "ignores-workload", fails: "progress/write-unanswered"}},
}, {
	name: "slow-node",
	correct: setup{"raft state-machine", `seeds: 1
duration: 1s
cluster: {pre_vote: true}
clients: {count: 0}
shape: {traits: applies-slowly, as: target}
expect: [{always: safety}, {interrupt: write, backlog: 3000}]`},
	denied: setup{subject: "raft state-machine concealed-slowness"}, falseAlarm: "progress/",
	twins: []twin{{bug: "n3-stops-appending", fails: "progress/"}},
}, {
	name: "logs-hidden", correct: setup{"wire encoded-replies", led},
	denied: setup{subject: "wire literal:encoded-replies waives-commits"}, falseAlarm: "progress/not-following",
	twins: []twin{
		{setup: setup{subject: "raft opaque"}, bug: "n3-stops-appending", exposedIn: visible, fails: "progress/"},
	},
}, {
	name: "no-client", correct: setup{"wire usual has-no-api no-client", "duration: 2s" + liveness},
	denied: setup{subject: "wire usual has-no-api"}, falseAlarm: "progress/",
	twins: []twin{{bug: "ignores-writes", exposedIn: usual, fails: "progress/write-unanswered"}},
}}
