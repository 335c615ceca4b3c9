name: fuzz-2
about: "Generated from the seed in its name."
duration: 1.18s
seeds: 2
cluster:
  nodes: 3
  election_timeout: 300ms..600ms
  heartbeat: 100ms
  snapshot_every: 5
  snapshot_chunk: 256B
network:
  latency: 1ms..30ms
  loss: 3%
  reorder: 15%
clients:
  count: 3
  rate: 40/s
  keys: 8
  mix: {get: 50%, put: 50%, append: 0%, cas: 0%, delete: 0%}
  timeout: 100ms
timeline:
  - during: 41ms..308ms
    disk: {sync: 50ms..100ms}
    on: all
  - during: 195ms..203ms
    crash: n3
  - during: 221ms..233ms
    crash: n3
  - during: 255ms..396ms
    crash: n3
  - during: 424ms..535ms
    crash: n3
  - during: 442ms..1.18s
    disk: {fail: sync, unsynced: torn}
    on: leader
  - at: 645ms
    clock: {jump: 34.296s}
    on: minority
expect:
  - always: safety
  - history: linearizable
  - replicas: identical
  - liveness: core
origin: fuzz
