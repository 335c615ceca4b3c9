name: fuzz-2287
about: "Generated from the seed in its name."
duration: 3s
seeds: 2287
cluster:
  nodes: 5
  election_timeout: 100ms..200ms
  heartbeat: 10ms
  pre_vote: true
  check_quorum: true
  reads: lease
  lease: 100ms
  clock_drift: 30%
  snapshot_every: 1
  snapshot_keep: 1
  snapshot_chunk: 4096B
  max_inflight: 2
  max_append_bytes: 1B
  max_entries: 7
  max_apply: 1
  max_reads: 4
network:
  latency: 1ms..10ms
  loss: 8%
  duplicate: 5%
  reorder: 1%
clients:
  count: 3
  rate: 10/s
  keys: 8
  mix: {get: 80%, put: 20%, append: 0%, cas: 0%, delete: 0%}
  timeout: 200ms
  reads_anywhere: true
timeline:
  - at: 0s
    clock: {jump: 24h0m0s}
    on: n3
  - at: 0s
    clock: {jump: 1h0m0s}
    on: n5
  - during: 0s..2.039s
    clock: {drift: -30%}
    on: majority
  - during: 54ms..62ms
    hold: {from: all, to: n3, messages: [AppendEntries]}
  - during: 155ms..200ms
    cut: {from: follower, to: leader}
  - during: 249ms..1.692s
    cut: {from: follower, to: leader}
  - during: 411ms..642ms
    hold: {from: leader, to: all, messages: [TimeoutNow]}
  - at: 411ms
    transfer: follower
  - during: 641ms..1.233s
    cut: {from: followers, to: leader}
  - during: 805.8ms..1.1748s
    cut: {from: followers, to: leader}
  - at: 805.8ms
    burst: {requests: 20, within: 100ms}
  - during: 809.8ms..1.1078s
    hold: {from: followers, to: leader}
  - at: 809.8ms
    burst: {requests: 20, within: 100ms}
  - during: 892.875ms..1.457875s
    hold: {from: all, to: n5, messages: [ReadIndex]}
  - at: 958.875ms
    wipe: n5
  - at: 1.000875s
    join: {nodes: n5, as: learner}
  - during: 1.163s..1.261s
    crash: random(1)
  - during: 1.3798s..1.6858s
    pause: followers
  - at: 1.3798s
    burst: {requests: 20, within: 100ms}
  - during: 1.416s..2.698s
    disk: {sync: 5ms..20ms}
    on: all
  - at: 1.462875s
    burst: 10
  - at: 1.504875s
    transfer: n5
  - during: 1.546s..2.754s
    disk: {sync: 5ms..20ms}
    on: all
  - at: 1.614s
    crash: n3
  - during: 1.616s..1.698s
    crash: all
  - during: 1.699s..1.799s
    crash: all
  - during: 1.743s..2.099s
    hold: {from: all, to: n5, messages: [InstallSnapshotReply]}
  - during: 1.746s..1.754s
    crash: candidate
  - during: 1.765s..1.974s
    hold: {from: leader, to: follower}
  - during: 1.772s..1.869s
    crash: candidate
  - during: 1.886s..2.046s
    crash: candidate
  - at: 2.421s
    restart: all
  - during: 2.45s..2.507s
    disk: {sync: 5ms..50ms, unsynced: torn}
    on: all
  - during: 2.488s..2.955s
    crash: minority
  - during: 2.56s..2.584s
    cut: {from: leader, to: followers}
  - during: 2.723s..2.805s
    disk: {unsynced: torn}
    on: all
  - during: 2.758s..2.776s
    crash: candidate
  - during: 2.873s..3s
    cut: {from: followers, to: leader}
expect:
  - always: safety
  - history: linearizable
  - replicas: identical
  - liveness: core
origin: fuzz
