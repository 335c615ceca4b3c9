# A node that was cut off is sent a snapshot while one of its own is being written. The disk fills up, so that its own fails: the one
# that has waited for it is next.
name: waiting-snapshot-lost
duration: 4240ms
cluster:
  nodes: 3
  election_timeout: 150ms..300ms
  heartbeat: 50ms
  snapshot_every: 20
  snapshot_write: 64B
network: {latency: 5ms}
clients:
  count: 1
  rate: 10/s
  keys: 1
  mix: {put: 100%}
  value_size: 200B
timeline:
  - during: 1s..2350ms
    partition: [n3, [n1, n2]]
  - at: 2s
    disk: {sync: 60ms}
    on: n3
  - at: 2330ms
    snapshot: n3
  - at: 2500ms
    disk: full
    on: n3
expect:
  - always: safety
  - liveness: core
