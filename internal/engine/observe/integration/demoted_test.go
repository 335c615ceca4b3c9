package integration_test

import "testing"

// n1 is elected before it knows that n4 and n5 are learners by now: by its log they are about to become that, and their votes count, so that it sends them
// all that it has.
func TestALeaderMaySendEverythingToAVoterThatBecomesALearner(t *testing.T) {
	isLegal(t, 2, 2, `
duration: 900ms
cluster:
  nodes: 3
  election_timeout: 100ms..200ms
  heartbeat: 10ms
  pre_vote: true
  check_quorum: true
  snapshot_every: 1
  snapshot_chunk: 1024B
network:
  latency: 20µs
timeline:
  - during: 0s..200ms
    crash: n3
  - at: 215ms
    transfer: n3
  - at: 220ms
    join: {nodes: [n4, n5], instead_of: n3}
  - at: 400ms
    network: {latency: 40ms}
    on: n5
  - at: 500ms
    join: {nodes: [n4, n5], as: learner}
  - during: 550ms..700ms
    crash: [n1, n2]
`)
}
