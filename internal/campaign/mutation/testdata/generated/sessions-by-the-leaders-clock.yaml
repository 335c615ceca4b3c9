name: fuzz-64
about: "Generated from the seed in its name."
duration: 1.048s
seeds: 64
cluster:
  nodes: 5
  election_timeout: 100ms..200ms
  heartbeat: 10ms
  reads: index
  snapshot_every: 50
  snapshot_keep: 1
  snapshot_chunk: 1024B
  max_inflight: 8
  max_inflight_bytes: 256B
  max_uncommitted_bytes: 16384B
  session_ttl: 1s
  max_entries: 7
  max_apply: 3
  max_reads: 4
  snapshot_write: 1000B
network:
  latency: 5ms..20ms
clients:
  count: 2
  rate: 10/s
  keys: 8
  mix: {get: 50%, put: 50%, append: 0%, cas: 0%, delete: 0%}
  timeout: 1s
  reads_anywhere: true
timeline:
  - at: 0s
    clock: {jump: 1h0m0s}
    on: n1
  - during: 156ms..657ms
    partition: [n1, n2, n3, n4, n5]
  - at: 219ms
    timeout: follower
  - at: 310ms
    timeout: follower
  - during: 402ms..469ms
    disk: full
    on: followers
  - during: 558ms..922ms
    network: {reorder: 90%}
    on: all
  - during: 581ms..961ms
    network: {duplicate: 5%}
    on: all
  - at: 628ms
    timeout: leader
  - during: 883ms..909ms
    partition: [random(4), rest]
  - during: 892ms..895ms
    partition: [minority, rest]
  - at: 909ms
    timeout: leader
  - at: 961ms
    burst: {requests: 40, within: 50ms}
expect:
  - always: safety
  - history: linearizable
  - replicas: identical
  - liveness: core
origin: fuzz
