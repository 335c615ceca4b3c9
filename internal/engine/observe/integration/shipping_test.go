package integration_test

import "testing"

// n7 crashes before it has anything on its disk, so that another node comes back. Its leader hears of that only after it has gone on with the snapshot, and
// after a change of members.
func TestALeaderMayBeginAnewWithANodeThatHasLostASnapshotsBeginning(t *testing.T) {
	isLegal(t, 2, 2, `
duration: 4050ms
cluster:
  nodes: 5
  election_timeout: 300ms..600ms
  heartbeat: 100ms
  check_quorum: true
  reads: lease
  lease: 300ms
  clock_drift: 10%
  snapshot_every: 10
network:
  latency: 200µs
clients:
  count: 2
  rate: 40/s
  keys: 1
  mix: {get: 50%, put: 50%}
  timeout: 200ms
timeline:
  - at: 0s
    clock: {drift: 10%}
    on: n5
  - at: 900ms
    transfer: n2
  - at: 1.1s
    cut: {from: followers, to: leader}
  - at: 3s
    disk: {sync: 50ms}
    on: all
  - at: 3.65s
    join: {nodes: n7, as: learner}
  - during: 3.7s..3.92s
    crash: n7
  - at: 3.9s
    join: n7
`)
}
