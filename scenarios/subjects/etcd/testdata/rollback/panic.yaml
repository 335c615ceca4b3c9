# The library panics after a disk rollback, which is outside its fault model.
name: panic
duration: 800ms
seeds: 207
cluster:
  nodes: 2
  election_timeout: 150ms..300ms
  heartbeat: 50ms
network:
  latency: 5ms
timeline:
  - during: 0s..760ms
    disk: {end: as-begun}
    on: n1
expect:
  - always: safety
