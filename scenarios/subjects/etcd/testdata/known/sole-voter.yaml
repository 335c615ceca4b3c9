# A generated run in which a restarted sole voter serves a stale read.
name: fuzz-2003442
duration: 1.053s
seeds: 2003442
cluster:
  nodes: 1
  election_timeout: 300ms..600ms
  heartbeat: 100ms
  check_quorum: true
  reads: index
  snapshot_every: 5
  snapshot_keep: 10
  snapshot_chunk: 64B
  max_inflight: 8
  segment_bytes: 512B
  max_sessions: 3
network:
  latency: 1ms..10ms
  duplicate: 20%
  reorder: 5%
clients:
  count: 6
  rate: 10/s
  keys: 1
  mix: {get: 50%, put: 50%, append: 0%, cas: 0%, delete: 0%}
  timeout: 200ms
timeline:
  - at: 0s
    clock: {jump: 1h0m0s}
    on: n1
  - at: 74ms
    timeout: n1
  - at: 79ms
    clock: {jump: 26ms}
    on: n1
  - during: 91ms..156ms
    disk: {sync: 5ms..50ms, unsynced: lost}
    on: all
  - during: 109ms..572ms
    crash: n1
  - at: 274ms
    join: n2
  - during: 318ms..572ms
    crash: n1
  - during: 376ms..407ms
    disk: {unsynced: torn}
    on: all
  - during: 388ms..572ms
    crash: n1
  - at: 490ms
    join: {nodes: n3, as: learner}
  - at: 659ms
    clock: {jump: 21ms}
    on: n1
  - at: 749ms
    timeout: n1
  - during: 759ms..1.053s
    disk: {unsynced: torn}
    on: all
  - at: 779ms
    restart: all
  - during: 871ms..1.053s
    crash: n1
  - at: 879ms
    crash: n1
  - during: 881ms..1.029s
    network: {tail: {share: 10%, delay: 10ms..1s}}
    on: n1
  - at: 990ms
    restart: all
expect:
  - always: safety
  - history: linearizable
  - replicas: identical
  - liveness: core
