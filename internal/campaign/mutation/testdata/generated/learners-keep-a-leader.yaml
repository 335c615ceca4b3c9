name: fuzz-165
about: "Generated from the seed in its name."
duration: 3s
seeds: 165
cluster:
  nodes: 3
  election_timeout: 150ms..300ms
  heartbeat: 50ms
  pre_vote: true
  check_quorum: true
  reads: lease
  lease: 150ms
  clock_drift: 0.1%
  session_ttl: 500ms
  max_entries: 1
  max_apply: 10
network:
  latency: 5ms..20ms
  loss: 3%
  duplicate: 20%
  reorder: 1%
clients:
  count: 6
  rate: 60/s
  keys: 2
  mix: {get: 70%, put: 0%, append: 30%, cas: 0%, delete: 0%}
  timeout: 500ms
timeline:
  - during: 419ms..540ms
    partition: [[leader, follower], rest]
  - during: 541ms..1.069s
    hold: {from: leader, to: all, messages: [TimeoutNow]}
  - at: 541ms
    transfer: follower
  - during: 605ms..653ms
    partition: [minority, rest]
  - at: 621ms
    join: {nodes: n4, as: learner}
  - during: 1.001s..2.493s
    hold: {from: all, to: n1}
  - during: 1.043s..1.156s
    hold: {from: leader, to: followers, messages: [AppendEntriesReply]}
  - during: 1.064s..1.371s
    cut: {from: followers, to: leader}
  - at: 1.465s
    join: n4
  - at: 1.522s
    remove: leader
  - during: 1.879s..1.909s
    hold: {from: n2, to: all}
  - during: 2.167s..2.59s
    disk: {sync: 5ms..50ms, unsynced: torn}
    on: all
  - during: 2.513s..2.65s
    crash: all
  - during: 2.568s..2.611s
    partition: [[leader, follower], rest]
expect:
  - always: safety
  - history: linearizable
  - replicas: identical
  - liveness: core
origin: fuzz
