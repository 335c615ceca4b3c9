name: fuzz-2
about: "Drawn from the seed of its name."
duration: 4.003s
seeds: 2
cluster:
  nodes: 3
  election_timeout: 300ms..600ms
  heartbeat: 100ms
  snapshot_every: 20
  snapshot_chunk: 1024B
network:
  latency: 1ms..30ms
  loss: 3%
  reorder: 15%
clients:
  count: 5
  rate: 60/s
  keys: 8
  mix: {get: 50%, put: 50%, append: 0%, cas: 0%, delete: 0%}
  timeout: 100ms
timeline:
  - during: 141ms..408ms
    disk: {sync: 50ms..100ms}
    on: all
  - during: 661ms..669ms
    crash: n3
  - during: 698ms..817ms
    crash: n3
  - during: 1.502s..2.25s
    disk: {fail: sync, unsynced: torn}
    on: leader
  - at: 2.189s
    clock: {jump: 572ms}
    on: minority
expect:
  - always: safety
  - history: linearizable
  - replicas: identical
  - liveness: core
