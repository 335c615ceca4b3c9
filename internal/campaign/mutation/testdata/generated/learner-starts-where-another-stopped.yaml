name: fuzz-1761
about: "Generated from the seed in its name."
duration: 2.041s
seeds: 1761
cluster:
  nodes: 5
  election_timeout: 300ms..600ms
  heartbeat: 100ms
  pre_vote: true
  check_quorum: true
  reads: lease
  lease: 300ms
  clock_drift: 10%
  segment_bytes: 2048B
  max_append_bytes: 1B
  max_entries: 1
  max_apply: 1
  snapshot_write: 64B
network:
  latency: 1ms..10ms
  reorder: 15%
clients:
  count: 1
  rate: 10/s
  keys: 8
  mix: {get: 50%, put: 10%, append: 0%, cas: 40%, delete: 0%}
  timeout: 100ms
timeline:
  - during: 231ms..344ms
    network: {loss: 50%, duplicate: 5%}
    on: leader
  - during: 967ms..971ms
    apply: 20ms..100ms
    on: minority
  - at: 990ms
    join: {nodes: n6, as: learner}
  - at: 1.188s
    join: n7
  - at: 1.232s
    snapshot: leader
  - at: 1.349s
    snapshot: random(1)
  - during: 1.601s..1.706s
    disk: {sync: 100µs..400ms, order: any}
    on: random(5)
  - at: 1.717s
    wipe: n6
  - at: 1.717s
    join: {nodes: n6, as: learner}
  - during: 1.873s..1.924s
    disk: {sync: 100µs..10ms, order: any}
    on: random(2)
  - at: 1.905s
    snapshot: minority
  - at: 1.978s
    snapshot: leader
  - when: {gets: ">= 9"}
    timeout: follower
expect:
  - always: safety
  - history: linearizable
  - replicas: identical
  - liveness: core
origin: fuzz
