package exemptions_test

const (
	failover   = "duration: 3s\ntimeline:\n  - {during: 1s..2s, crash: leader}\n"
	higherTerm = "duration: 1s\nclients: {count: 0}\nexpect: [{always: safety}, {rule: higher-term}]\n"
	lateTimer  = "promises/election-late"
)

var timerPairs = []pair{{
	name:    "timers-suspended",
	correct: setup{"raft exact-timers", failover + "  - {during: 0s..3s, timers: {late: 100ms..200ms}, on: all}"},
	denied:  setup{"raft exact-timers concealed-late-timers", failover}, falseAlarm: "promises/",
	twins: []twin{
		{bug: "timeouts-too-long", exposedIn: setup{scenario: failover}, fails: lateTimer},
		{
			setup: setup{scenario: failover + "  - {during: 0s..3s, timers: {late: 100ms..200ms}, on: n1}"},
			bug:   "timeouts-too-long", fails: lateTimer,
		},
	},
}, {
	name: "timers-hidden", correct: setup{"wire two-groups program exact-timers", failover},
	denied: setup{subject: "wire literal:two-groups program exact-timers"}, falseAlarm: "promises/",
	twins: []twin{
		{bug: "timeouts-too-long", exposedIn: setup{subject: "wire usual program exact-timers"}, fails: lateTimer},
	},
}, {
	name: "waived", correct: setup{"raft exact-timers timeouts-too-short waives-timers", failover},
	denied: setup{subject: "raft exact-timers timeouts-too-short"}, falseAlarm: "promises/election-early",
	twins: []twin{
		{bug: "timeouts-too-long", exposedIn: setup{subject: "raft exact-timers"}, fails: lateTimer},
		{bug: "stops-electing", fails: "progress/"},
	},
}, {
	name: "loyal-to-leader", correct: setup{"raft", higherTerm + "cluster: {check_quorum: true}"},
	notAGuard: "no check requires a leader to adopt a candidate's term; it only explains an untested situation",
	twins: []twin{
		{bug: "leader-ignores-terms", fails: "monotonic/leads-after-higher-term"},
	},
}}
