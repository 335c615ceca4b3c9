name: fuzz-400
about: "Generated from the seed in its name."
duration: 2.18s
seeds: 400
cluster:
  nodes: 5
  election_timeout: 150ms..300ms
  heartbeat: 50ms
  pre_vote: true
  check_quorum: true
  reads: lease
  lease: 150ms
  clock_drift: 30%
  segment_bytes: 512B
network:
  latency: 5ms..20ms
  loss: 3%
  duplicate: 20%
  reorder: 1%
clients:
  count: 1
  rate: 40/s
  keys: 2
  mix: {get: 50%, put: 50%, append: 0%, cas: 0%, delete: 0%}
  timeout: 200ms
  value_size: 200B
timeline:
  - during: 0s..2.18s
    clock: {drift: 30%}
    on: majority
  - during: 195ms..682ms
    partition: [random(2), rest]
  - at: 470ms
    remove: leader
  - during: 547ms..1.347s
    hold: {from: n3, to: n1}
  - during: 584ms..640ms
    partition: [[leader, follower], rest]
  - during: 873ms..969ms
    cut: {from: leader, to: follower}
  - during: 1.111s..1.618s
    hold: {from: followers, to: leader}
  - at: 1.111s
    burst: {requests: 20, within: 150ms}
  - during: 1.123s..1.308s
    hold: {from: leader, to: followers, messages: [RequestVote]}
  - at: 1.21s
    clock: {jump: -500ms}
    on: followers
  - during: 1.252s..1.627s
    timeouts: {election: 50ms..100ms}
    on: all
  - during: 1.319s..1.332s
    crash: leader
  - during: 1.477s..1.602s
    timeouts: {election: 50ms..100ms}
    on: candidate
  - at: 1.594s
    timeout: leader
  - during: 1.694s..1.716s
    cut: {from: follower, to: leader}
  - during: 1.749s..1.768s
    hold: {from: n1, to: n3, messages: [RequestVote]}
  - during: 1.881s..2.18s
    disk: {unsynced: lost}
    on: all
  - during: 1.941s..1.949s
    disk: {sync: 5ms..50ms, unsynced: torn}
    on: all
  - during: 1.943s..2.18s
    crash: follower
  - during: 1.945s..2.117s
    crash: leader
  - during: 1.946s..2.18s
    disk: {sync: 5ms..50ms, unsynced: lost}
    on: all
  - during: 1.947s..2.18s
    network: {loss: 90%}
    on: all
  - during: 1.994s..2.18s
    crash: leader
  - at: 2.023s
    clock: {jump: -3m0s}
    on: followers
  - during: 2.151s..2.18s
    partition: [[leader, follower], rest]
expect:
  - always: safety
  - history: linearizable
  - replicas: identical
  - liveness: core
origin: fuzz
