# While a snapshot is written, one leader announces a commit index and its successor a lower one.
name: fuzz-1000798
duration: 4s
seeds: 1000798
cluster:
  nodes: 5
  election_timeout: 150ms..300ms
  heartbeat: 50ms
  pre_vote: true
  reads: index
  snapshot_every: 4
  snapshot_chunk: 1024B
  segment_bytes: 300B
  max_entries: 2
  max_apply: 1
  max_reads: 1
  snapshot_write: 1000B
network:
  latency: 20µs..200µs
  duplicate: 1%
clients:
  count: 2
  rate: 20/s
  keys: 4
  mix: {get: 50%, put: 50%, append: 0%, cas: 0%, delete: 0%}
  timeout: 100ms
timeline:
  - during: 491ms..895ms
    partition: [[n2], rest]
  - at: 593ms
    burst: 20
  - during: 757ms..1.415s
    cut: {from: leader, to: follower}
  - during: 839ms..1.181s
    cut: {from: leader, to: follower}
  - during: 845ms..1.313s
    disk: {sync: 10ms..60ms}
    on: n2
  - at: 855ms
    snapshot: n2
  - at: 859ms
    burst: 10
  - during: 869ms..892ms
    partition: [[candidate], rest]
  - during: 879ms..1.002s
    cut: {from: follower, to: leader}
  - during: 894ms..2.894s
    disk: {sync: 1s..2s}
    on: leader
  - during: 894ms..1.894s
    partition: [[leader], rest]
  - during: 906ms..1.313s
    disk: full
    on: n2
  - at: 932ms
    snapshot: minority
  - during: 993ms..3.5s
    disk: {crash: 25}
    on: n3
  - at: 996ms
    burst: 5
  - during: 1.261s..1.314s
    partition: [[leader, follower], rest]
  - during: 1.283s..2.84s
    clock: {drift: -20%}
    on: leader
  - at: 1.377s
    clock: {jump: -3m0s}
    on: n2
  - during: 1.626s..1.676s
    partition: [minority, rest]
  - during: 1.829s..3.321s
    disk: {sync: 1ms..60ms, order: any}
    on: leader
  - during: 1.829s..2.575s
    partition: [[leader], rest]
  - at: 1.902s
    burst: 10
  - during: 1.928s..1.967s
    partition: [[follower], rest]
  - at: 1.929s
    burst: 10
  - during: 2.367s..3.583s
    cut: {from: leader, to: follower}
  - at: 2.55s
    timeout: follower
  - at: 2.586s
    timeout: follower
  - at: 2.609s
    timeout: follower
  - at: 2.639s
    timeout: follower
  - at: 2.65s
    timeout: follower
  - at: 2.666s
    timeout: follower
  - at: 2.69s
    timeout: follower
  - at: 2.755s
    timeout: follower
  - at: 2.775s
    timeout: follower
  - during: 2.907s..4s
    network: {latency: 50ms..100ms, duplicate: 90%}
    on: leader
  - during: 3.198s..3.206s
    clock: {drift: 1%}
    on: leader
  - during: 3.922s..4s
    clock: {drift: -50%}
    on: followers
  - when: {overwrites: ">= 3"}
    transfer: follower
  - when: {overwrites: ">= 3"}
    clock: {jump: -3m0s}
    on: follower
  - when: {candidacies: ">= 3"}
    timeout: leader
  - when: {candidacies: ">= 3"}
    transfer: follower
  - when: {overwrites: ">= 1"}
    for: 10ms
    hold: {from: all, to: followers}
expect:
  - always: safety
  - history: linearizable
  - replicas: identical
  - liveness: core
