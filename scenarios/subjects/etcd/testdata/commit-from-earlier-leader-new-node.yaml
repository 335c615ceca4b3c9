# While a snapshot is written, one leader announces a commit index and its successor a lower one.
name: fuzz-1003420
duration: 2.006s
seeds: 1003420
cluster:
  nodes: 6
  election_timeout: 100ms..200ms
  heartbeat: 10ms
  check_quorum: true
  snapshot_every: 20
  snapshot_keep: 1
  snapshot_chunk: 1024B
  max_inflight_bytes: 4096B
  segment_bytes: 512B
  max_entries: 7
  max_apply: 1
network:
  latency: 5ms..20ms
  loss: 8%
  reorder: 5%
clients:
  count: 4
  rate: 10/s
  keys: 4
  mix: {get: 50%, put: 10%, append: 0%, cas: 40%, delete: 0%}
  timeout: 500ms
  value_size: 1000B
timeline:
  - at: 0s
    clock: {jump: 24h0m0s}
    on: n1
  - at: 0s
    clock: {jump: 1h0m0s}
    on: n2
  - at: 0s
    clock: {jump: 1s}
    on: n3
  - at: 0s
    clock: {jump: 1s}
    on: n4
  - at: 0s
    clock: {jump: 24h0m0s}
    on: n5
  - at: 310ms
    join: [n7, n8]
  - at: 893ms
    wipe: n5
  - during: 1.446s..1.574s
    wipe: n6
  - at: 1.604s
    join: n6
  - when: {configurations: ">= 2"}
    for: 1.185s
    pause: follower
  - when: {configurations: ">= 2"}
    for: 138ms
    hold: {from: leader, to: all}
expect:
  - always: safety
  - history: linearizable
  - replicas: identical
  - liveness: core
