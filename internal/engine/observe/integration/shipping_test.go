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

// n3's late reply acknowledges all compacted entries, which ends the transfer of a snapshot far beyond them. It needs
// another one after the next compaction.
func TestAcknowledgementEndsTheTransferOfAnOfferedSnapshot(t *testing.T) {
	isLegal(t, 1, 5, `
duration: 3s
cluster: {nodes: 3, election_timeout: 3s..4s, pre_vote: true, snapshot_keep: 0, max_retained_snapshot: 1B}
clients: {count: 1, rate: 0/s, keys: 1, mix: {put: 100%}}
timeline:
  - {at: 0s, timeout: n1}
  - {during: 0s..1500ms, hold: {from: n3, to: n1}}
  - {at: 200ms, burst: 5}
  - {at: 700ms, snapshot: n1}
  - {during: 800ms..2500ms, cut: {from: n1, to: n3}}
  - {at: 800ms, burst: 10}
  - {at: 1600ms, burst: 10}
  - {at: 2300ms, snapshot: n1}
expect:
  - always: safety
`)
}
