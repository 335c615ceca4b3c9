# Entries arrive while a snapshot is written, from a leader that then loses them in a crash.
name: early-snapshot-not-sent
duration: 1.4s
seeds: 5333
cluster:
  nodes: 3
  election_timeout: 150ms..300ms
  heartbeat: 50ms
  pre_vote: true
  snapshot_every: 5
  snapshot_keep: 10
network:
  latency: 1ms..10ms
  duplicate: 1%
clients:
  count: 1
  rate: 60/s
  keys: 1
  mix: {get: 0%, put: 100%, append: 0%, cas: 0%, delete: 0%}
  timeout: 100ms
timeline:
  - at: 204ms
    join: n4
  - during: 300ms..405ms
    crash: n1
  - during: 540ms..1s
    hold: {from: n3, to: [n1, n2, n4]}
  - during: 600ms..770ms
    crash: candidate
  - at: 700ms
    disk: {sync: 416ms..832ms}
    on: n3
  - during: 700ms..1.1s
    partition: [n3, [n1, n2, n4]]
  - at: 750ms
    burst: 1
  - at: 800ms
    burst: 8
  - at: 1.02s
    cut: {from: n1, to: n2}
  - at: 1.2s
    disk: {sync: 5ms..20ms}
    on: all
  - at: 1.3s
    disk: {sync: 1ms..60ms}
    on: all
  - during: 1.34s..1.35s
    crash: n1
expect:
  - always: safety
