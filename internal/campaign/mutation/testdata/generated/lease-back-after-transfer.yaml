name: fuzz-207
about: "Generated from the seed in its name."
duration: 3s
seeds: 207
cluster:
  nodes: 4
  election_timeout: 150ms..210ms
  heartbeat: 40ms
  pre_vote: true
  check_quorum: true
  reads: lease
  lease: 150ms
  clock_drift: 0.1%
  snapshot_every: 50
  snapshot_keep: 1
  snapshot_chunk: 4096B
network:
  latency: 1ms..30ms
  duplicate: 5%
clients:
  count: 3
  rate: 10/s
  keys: 8
  mix: {get: 70%, put: 0%, append: 30%, cas: 0%, delete: 0%}
  timeout: 200ms
timeline:
  - at: 0s
    clock: {jump: 24h0m0s}
    on: n1
  - at: 0s
    clock: {jump: 1h0m0s}
    on: n2
  - at: 0s
    clock: {jump: 1h0m0s}
    on: n3
  - at: 113ms
    snapshot: random(4)
  - at: 269ms
    snapshot: majority
  - during: 662ms..1.078s
    hold: {from: leader, to: all, messages: [TimeoutNow]}
  - at: 662ms
    transfer: follower
  - at: 788ms
    burst: {requests: 10, within: 300ms}
  - during: 1.075s..1.366s
    cut: {from: followers, to: leader}
  - at: 1.076s
    snapshot: n2
  - at: 1.722s
    burst: 40
  - during: 1.785s..1.799s
    crash: n3
  - during: 1.876s..1.984s
    crash: followers
  - at: 2.389s
    snapshot: all
expect:
  - always: safety
  - history: linearizable
  - replicas: identical
  - liveness: core
origin: fuzz
