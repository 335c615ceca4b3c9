package integration_test

import "testing"

// A follower crashes with the snapshot of a later leader on its disk, which ends before what the follower had acknowledged to an earlier one. It has
// lost nothing that it still owes to anybody.
func TestAnAcknowledgedEntryMayGoForALaterSnapshot(t *testing.T) {
	isLegal(t, 3036635, 3036635, `
duration: 1200ms
cluster: {nodes: 5, election_timeout: 100ms..200ms, heartbeat: 10ms, snapshot_every: 5}
network: {latency: 200us, loss: 3%}
clients: {count: 2, rate: 20/s, keys: 1, mix: {put: 100%}, timeout: 100ms}
timeline:
  - during: 130ms..700ms
    partition: [[n3, n5], [n1, n2, n4]]
  - at: 300ms
    cut: {from: n4, to: n1}
  - at: 500ms
    crash: n4
  - at: 600ms
    disk: {sync: 0s..200ms}
    on: n3
  - during: 1100ms..1200ms
    crash: n3
expect:
  - always: safety
`)
}
