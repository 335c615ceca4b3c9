package exemptions_test

const (
	readsAndWrites = "duration: 2s\n" +
		"clients: {count: 4, rate: 40/s, keys: 2, timeout: 100ms, mix: {get: 50%, put: 50%}}\n"
	isolatedLeader = readsAndWrites + "timeline: [{during: 500ms..1s, partition: [[leader], rest]}]"
	leaderCrash    = busy + "timeline: [{at: 1s, crash: leader}]"
	// lateCut leaves no time to notice that the leader is cut off.
	lateCut = "duration: 2s\ntimeline: [{at: 1990ms, partition: [[leader], rest]}]\n"
	// patientClient still waits for the old leader when the new one is due.
	patientClient = `duration: 3s
clients: {count: 1, rate: 50/s, timeout: 1s, mix: {put: 100%}}
timeline: [{at: 0s, timeout: n1}, {at: 1s, partition: [[n1], rest]}]
expect: {by: 1900ms, leader: elected}`
)

var freshClient = setup{subject: "raft opaque plain-client"}

var clientPairs = []pair{{
	name: "stale-reads", correct: setup{"raft opaque plain-client reads-locally declares-stale", isolatedLeader},
	denied: setup{subject: "raft opaque plain-client reads-locally"}, falseAlarm: "linearizability/",
	twins: []twin{
		{
			setup: setup{"wire usual plain-client declares-stale", readsAndWrites + "expect: audit"},
			bug:   "reads-nothing", fails: "progress/write-never-visible",
		},
		{bug: "drops-some-writes", exposedIn: freshClient, fails: "linearizability/"},
	},
}, {
	name:    "writes-only-accepted",
	correct: setup{"raft opaque plain-client answers-early declares-early", isolatedLeader},
	denied:  setup{subject: "raft opaque plain-client answers-early"}, falseAlarm: "linearizability/",
	twins: []twin{
		{
			setup: setup{scenario: readsAndWrites + liveness},
			bug:   "drops-writes", fails: "progress/(read|write)-unanswered",
		},
		{bug: "drops-some-writes", exposedIn: freshClient, fails: "linearizability/"},
	},
}, {
	name: "leader-guessed", correct: setup{"raft opaque", leaderCrash},
	notAGuard: "it chooses the target of a fault, which a correct subject survives at any node",
	twins:     []twin{{bug: "stops-electing", fails: "progress/"}},
}, {
	name: "recent-leader", correct: setup{"raft", lateCut + "expect: {leader: elected}"},
	denied: setup{scenario: lateCut + "expect: {by: 2s, leader: elected}"}, falseAlarm: "leader-elected/",
	twins: []twin{
		{setup: setup{"raft opaque", patientClient}, bug: "stops-electing", fails: "progress/"},
		{setup: setup{"raft opaque", patientClient}, bug: "elects-late", exposedIn: visible, fails: "leader-elected/"},
	},
}}
