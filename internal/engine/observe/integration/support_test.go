package integration_test

import "testing"

// A leader cannot know at once that a node has come back with an older copy of its disk, and may hand over to it.
func TestALeaderMayHandOverToANodeWhoseDiskWasPutBack(t *testing.T) {
	isLegal(t, 1, 20, `
duration: 4s
cluster: {nodes: 4}
clients: {count: 1, rate: 20/s}
timeline:
  - during: 1s..2s
    disk: {end: as-begun}
    on: n2
  - at: 2001ms
    transfer: n2
  - at: 3s
    pause: n4
expect:
  - always: safety
`)
}

// A leader that has been deposed, and not heard of it, cannot know what its successor has overwritten.
func TestADeposedLeaderMayHandOverToANodeThatHasLostEntriesToALaterOne(t *testing.T) {
	isLegal(t, 20468471, 20468471, `
duration: 1.46s
cluster:
  nodes: 5
  election_timeout: 150ms..300ms
  heartbeat: 50ms
  check_quorum: true
  reads: lease
  lease: 150ms
  clock_drift: 0.1%
  max_inflight: 2
  max_append_bytes: 1B
network:
  latency: 1ms..30ms
  duplicate: 5%
clients:
  count: 3
  rate: 60/s
  keys: 1
  mix: {get: 50%, put: 50%}
  timeout: 1s
timeline:
  - during: 0s..100ms
    crash: n3
  - at: 500ms
    timeout: n3
  - during: 560ms..580ms
    crash: [n1, n2, n4, n5]
  - at: 570ms
    timeout: n3
  - during: 600ms..830ms
    crash: n4
  - during: 700ms..710ms
    crash: [n1, n5]
  - during: 750ms..775ms
    crash: n5
  - at: 810ms
    timeout: n3
  - during: 1s..1.45s
    hold: {from: followers, to: leader}
  - at: 1s
    burst: {requests: 40, within: 150ms}
  - at: 1.2s
    timeout: [n1, n4, n5]
  - at: 1.3s
    timeout: n4
  - at: 1.35s
    burst: 1
  - at: 1.4s
    transfer: n3
  - when: {restarts: ">= 9"}
    for: 368ms
    crash: leader
expect:
  - always: safety
`)
}
