# The host must not compact entries that the core does not yet know to be applied.
name: compact-before-advance
duration: 1.4s
seeds: 1
cluster:
  nodes: 5
  election_timeout: 300ms..600ms
  heartbeat: 100ms
  snapshot_every: 10
network:
  latency: 5ms
  loss: 3%
clients:
  count: 6
  rate: 20/s
  keys: 1
  mix: {get: 0%, put: 100%, append: 0%, cas: 0%, delete: 0%}
  timeout: 500ms
timeline:
  - during: 400ms..900ms
    partition: [n2, [n1, n3, n4, n5, n6]]
  - at: 460ms
    join: {nodes: n6, as: learner}
  - at: 550ms
    wipe: n4
  - at: 600ms
    join: {nodes: n4, as: learner}
  - at: 925ms
    timeout: n2
  - at: 1s
    disk: {sync: 0s..60ms, order: any}
    on: n5
  - at: 1.4s
    timeout: n5
expect:
  - always: safety
