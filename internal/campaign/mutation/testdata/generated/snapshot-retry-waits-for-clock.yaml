name: fuzz-2138
about: "Generated from the seed in its name."
duration: 3s
seeds: 2138
cluster:
  nodes: 7
  election_timeout: 150ms..300ms
  heartbeat: 50ms
  pre_vote: true
  check_quorum: true
  snapshot_every: 3
  snapshot_keep: 1
  segment_bytes: 16384B
  max_entries: 1
  snapshot_write: 64B
network:
  latency: 20µs..200µs
  loss: 1%
  reorder: 15%
clients:
  count: 2
  rate: 10/s
  keys: 4
  mix: {get: 50%, put: 10%, append: 0%, cas: 40%, delete: 0%}
  timeout: 1s
timeline:
  - at: 110ms
    crash: n4
  - at: 564ms
    wipe: leader
  - at: 824ms
    wipe: n1
  - at: 910ms
    join: n1
  - during: 974ms..1.633s
    partition: [[n1], rest]
  - during: 1.006s..1.029s
    timeouts: {election: 50ms..100ms}
    on: leader
  - at: 1.034s
    burst: 5
  - during: 1.22s..1.244s
    timeouts: {election: 50ms..100ms}
    on: all
  - at: 1.291s
    remove: n4
  - at: 1.512s
    burst: {requests: 40, within: 300ms}
  - during: 1.625s..2.053s
    disk: full
    on: n1
  - during: 1.801s..1.937s
    hold: {from: all, to: n1, messages: [RequestPreVote]}
  - at: 1.823s
    restart: all
  - at: 2.078s
    clock: {jump: -3m0s}
    on: n1
  - at: 2.297s
    crash: n4
  - at: 2.354s
    burst: {requests: 20, within: 50ms}
  - at: 2.896s
    restart: all
expect:
  - always: safety
  - history: linearizable
  - replicas: identical
  - liveness: core
origin: fuzz
