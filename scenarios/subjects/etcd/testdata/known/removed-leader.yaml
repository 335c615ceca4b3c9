# A generated run in which a removed leader blocks the elections of a larger cluster.
name: fuzz-48
duration: 1.263s
seeds: 472
cluster:
  nodes: 5
  election_timeout: 150ms..190ms
  heartbeat: 40ms
  pre_vote: true
  check_quorum: true
  reads: lease
  lease: 150ms
  clock_drift: 10%
  snapshot_every: 5
  snapshot_chunk: 64B
  max_appended: 30B
network:
  latency: 5ms..20ms
  loss: 1%
clients:
  count: 1
  rate: 10/s
  keys: 4
  mix: {get: 40%, put: 30%, append: 10%, cas: 15%, delete: 5%}
  timeout: 1s
  reads_anywhere: true
timeline:
  - during: 36ms..76ms
    crash: all
  - during: 43ms..93ms
    crash: leader
  - during: 114ms..217ms
    crash: leader
  - during: 241ms..302ms
    crash: leader
  - at: 245.15ms
    join: {nodes: [n6, n7], as: learner}
  - during: 289ms..422ms
    cut: {from: followers, to: leader}
  - during: 307ms..375ms
    crash: leader
  - during: 424ms..802.6ms
    partition: [[n6, n7, leader], rest]
  - during: 534.6ms..993.6ms
    partition: [[leader], rest]
  - at: 534.6ms
    burst: {requests: 20, within: 150ms}
  - at: 828ms
    remove: leader
  - during: 895.6ms..1.1426s
    partition: [[leader], rest]
  - at: 895.6ms
    burst: {requests: 40, within: 150ms}
  - at: 1.014s
    remove: follower
  - during: 1.031s..1.045s
    cut: {from: followers, to: leader}
  - at: 1.1026s
    burst: {requests: 40, within: 150ms}
expect:
  - always: safety
  - history: linearizable
  - replicas: identical
  - liveness: core
