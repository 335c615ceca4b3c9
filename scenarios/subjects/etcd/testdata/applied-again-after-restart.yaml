# A node applies entries during a boot that fails on a full disk. The next boot may apply them again.
name: applied-again-after-restart
duration: 1.17s
seeds: 1
cluster:
  nodes: 3
  election_timeout: 150ms..300ms
  heartbeat: 50ms
  snapshot_every: 3
network:
  latency: 200µs
  loss: 8%
clients:
  count: 1
  rate: 0/s
  keys: 1
  mix: {get: 0%, put: 100%, append: 0%, cas: 0%, delete: 0%}
  timeout: 1s
timeline:
  - at: 30ms
    burst: 16
  - at: 500ms
    wipe: n2
  - at: 1s
    disk: {sync: 60ms}
    on: n1
  - during: 1.1s..1.17s
    disk: full
    on: n1
  - at: 1.16s
    restart: n1
expect:
  - always: safety
