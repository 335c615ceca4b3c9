name: fuzz-1
about: "Drawn from the seed of its name."
duration: 2.619s
seeds: 1
cluster:
  nodes: 6
  election_timeout: 100ms..200ms
  heartbeat: 10ms
  pre_vote: true
  check_quorum: true
  reads: index
  snapshot_every: 100
  snapshot_keep: 10
  snapshot_chunk: 1024B
  session_ttl: 5s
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
  value_size: 1000B
timeline:
  - during: 405ms..1.395s
    timeouts: {election: 50ms..100ms}
    on: all
  - during: 1.017s..1.136s
    partition: [n1, n2, n3, n4, n5, n6]
  - at: 1.072s
    burst: {requests: 10, within: 300ms}
  - during: 1.143s..1.37s
    crash: leader
  - during: 1.226s..1.237s
    timeouts: {election: 5ms..20ms}
    on: leader
  - at: 1.251s
    wipe: n6
  - during: 1.286s..1.853s
    crash: follower
  - during: 1.375s..1.44s
    crash: leader
  - at: 1.68s
    join: n6
  - at: 1.689s
    remove: follower
  - during: 1.689s..2.619s
    partition: [random(3), rest]
  - during: 1.86s..1.87s
    crash: follower
  - during: 1.898s..2.006s
    crash: follower
  - during: 2.398s..2.593s
    crash: followers
expect:
  - always: safety
  - history: linearizable
  - replicas: identical
  - liveness: core
