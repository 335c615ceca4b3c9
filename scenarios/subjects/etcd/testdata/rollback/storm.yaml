# After a disk rollback, a follower and its leader repeat the same exchange forever.
name: storm
duration: 3s
seeds: 12043
cluster:
  nodes: 6
  election_timeout: 300ms..600ms
  heartbeat: 100ms
  pre_vote: true
  snapshot_every: 5
  snapshot_keep: 1
  snapshot_chunk: 64B
  max_append_bytes: 64B
  max_entries: 1
  max_apply: 3
  snapshot_write: 64B
network:
  latency: 20µs..200µs
  loss: 1%
  duplicate: 20%
  reorder: 1%
clients:
  count: 3
  rate: 10/s
  keys: 4
  mix: {get: 50%, put: 50%, append: 0%, cas: 0%, delete: 0%}
  timeout: 500ms
timeline:
  - at: 549ms
    timeout: leader
  - during: 605ms..848ms
    timeouts: {election: 20ms..40ms}
    on: candidate
  - during: 641ms..672ms
    timeouts: {election: 5ms..20ms}
    on: n2
  - during: 689ms..710ms
    crash: all
  - during: 809ms..2.355s
    network: {latency: 20µs..200µs, loss: 20%}
    on: follower
  - at: 986ms
    timeout: leader
  - during: 1.031s..1.543s
    disk: {end: as-begun}
    on: n4
  - during: 1.42s..2.732s
    disk: {sync: 1ms..5ms}
    on: minority
  - during: 1.486s..1.679s
    disk: {sync: 0s}
    on: n3
  - during: 1.977s..2.063s
    disk: full
    on: n6
  - during: 2.042s..2.65s
    disk: full
    on: leader
  - at: 2.125s
    timeout: majority
  - during: 2.217s..2.335s
    crash: followers
  - during: 2.227s..2.245s
    disk: {sync: 1ms..5ms}
    on: minority
  - at: 2.577s
    timeout: random(4)
expect:
  - always: safety
  - history: linearizable
  - replicas: identical
  - liveness: core
