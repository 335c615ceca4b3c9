name: fuzz-1
about: "Generated from the seed in its name."
duration: 2.173s
seeds: 1
cluster:
  nodes: 3
  election_timeout: 100ms..200ms
  heartbeat: 10ms
  pre_vote: true
  check_quorum: true
  reads: index
  snapshot_every: 100
  snapshot_keep: 10
  snapshot_chunk: 256B
  session_ttl: 3s
  max_append_bytes: 64B
  max_entries: 2
  max_apply: 3
  snapshot_write: 66B
network:
  latency: 1ms
  duplicate: 20%
  reorder: 15%
clients:
  count: 6
  rate: 20/s
  keys: 4
  mix: {get: 50%, put: 50%, append: 0%, cas: 0%, delete: 0%}
  timeout: 100ms
  value_size: 200B
timeline:
  - during: 336ms..1.326s
    timeouts: {election: 50ms..100ms}
    on: all
  - during: 843ms..962ms
    partition: [n1, n2, n3]
  - at: 890ms
    burst: {requests: 10, within: 300ms}
  - during: 949ms..1.176s
    crash: leader
  - during: 1.017s..1.028s
    timeouts: {election: 5ms..20ms}
    on: leader
  - at: 1.038s
    wipe: n3
  - during: 1.185s..1.232s
    crash: leader
  - during: 1.23s..1.308s
    crash: random(2)
  - during: 1.324s..1.476s
    crash: random(2)
  - at: 1.394s
    join: n3
  - during: 1.401s..2.173s
    partition: [random(1), rest]
  - during: 1.479s..1.623s
    crash: random(2)
  - during: 1.629s..1.64s
    crash: random(2)
  - during: 1.789s..2.173s
    disk: {sync: 1ms..60ms}
    on: all
expect:
  - always: safety
  - history: linearizable
  - replicas: identical
  - liveness: core
origin: fuzz
