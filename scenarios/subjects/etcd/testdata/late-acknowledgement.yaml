# A node acknowledges an entry from a newer term, restarts in the old one, and may then commit the entry.
name: late-acknowledgement
duration: 4s
seeds: 6394
cluster:
  nodes: 3
  election_timeout: 150ms..300ms
  heartbeat: 50ms
  pre_vote: true
  snapshot_every: 10
  segment_bytes: 512B
network:
  latency: 1ms
  loss: 8%
  duplicate: 5%
  reorder: 1%
clients:
  count: 3
  rate: 40/s
  keys: 1
  mix: {get: 50%, put: 10%, append: 0%, cas: 40%, delete: 0%}
  timeout: 500ms
timeline:
  - during: 135ms..488ms
    partition: [[leader, follower], rest]
  - during: 218ms..250ms
    network: {latency: 1ms..40ms, loss: 50%}
    on: all
  - during: 319ms..350ms
    crash: follower
  - during: 350ms..524ms
    crash: random(3)
  - during: 418ms..448ms
    cut: {from: follower, to: leader}
  - at: 654ms
    burst: {requests: 20, within: 50ms}
  - at: 683ms
    transfer: follower
  - during: 983ms..1.203s
    partition: [[n3], rest]
  - at: 1.083s
    burst: {requests: 40, within: 300ms}
  - at: 1.14s
    wipe: n2
  - at: 1.145s
    join: n2
  - during: 1.183s..1.541s
    disk: {sync: 1ms..20ms, order: any, crash: 20}
    on: n3
  - at: 1.219s
    timeout: follower
  - at: 1.237s
    timeout: follower
  - at: 1.243s
    timeout: follower
  - at: 1.288s
    timeout: follower
  - during: 1.294s..2.834s
    partition: [random(1), rest]
  - during: 1.535s..1.55s
    partition: [[leader, follower], rest]
  - during: 1.762s..2.032s
    partition: [[n3], rest]
  - during: 1.999s..2.236s
    crash: follower
  - during: 2.012s..2.285s
    disk: {sync: 1ms..20ms, order: any, crash: 40}
    on: n3
  - at: 2.033s
    timeout: follower
  - at: 2.049s
    timeout: follower
  - at: 2.073s
    timeout: follower
  - at: 2.091s
    timeout: follower
  - at: 2.101s
    timeout: follower
  - at: 2.117s
    timeout: follower
  - during: 2.326s..2.915s
    timeouts: {election: 20ms..40ms}
    on: all
  - during: 2.455s..2.81s
    partition: [[n3], rest]
  - during: 2.79s..3.199s
    disk: {sync: 1ms..20ms, order: any, crash: 20}
    on: n3
  - at: 2.813s
    timeout: follower
  - at: 2.853s
    timeout: follower
  - at: 2.856s
    timeout: follower
  - at: 2.875s
    timeout: follower
  - during: 3.15s..3.191s
    crash: candidate
  - during: 3.192s..3.829s
    cut: {from: n1, to: n3}
  - during: 3.491s..3.498s
    timeouts: {election: 5ms..20ms}
    on: leader
  - at: 3.717s
    burst: 40
  - at: 3.836s
    transfer: follower
expect:
  - always: safety
  - history: linearizable
  - replicas: identical
  - liveness: core
