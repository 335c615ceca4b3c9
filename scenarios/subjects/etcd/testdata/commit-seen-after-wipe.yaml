# A node acknowledges an entry as it enters a new term, and is then wiped. The leader may count that.
name: commit-seen-after-wipe
duration: 600ms
seeds: 12218
cluster:
  nodes: 3
  election_timeout: 150ms..300ms
  heartbeat: 50ms
  snapshot_every: 1
network:
  latency: 1ms
clients:
  count: 2
  rate: 10/s
  keys: 1
  mix: {get: 0%, put: 100%, append: 0%, cas: 0%, delete: 0%}
  timeout: 500ms
timeline:
  - at: 0s
    burst: 4
  - at: 100ms
    clock: {jump: -1s}
    on: n1
  - during: 150ms..200ms
    partition: [n1, n2, n3]
  - at: 200ms
    disk: {sync: 5ms..50ms}
    on: all
  - at: 250ms
    partition: [[leader, follower], rest]
  - at: 450ms
    timeout: n1
  - at: 500ms
    wipe: n1
expect:
  - always: safety
