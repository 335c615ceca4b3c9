# A node changes its term again and again while its disk finishes syncs in any order, and crashes when one of them begins or ends.
name: vote-rides-ahead
duration: 1170ms
cluster:
  nodes: 3
  election_timeout: 10s
  heartbeat: 40ms
  snapshot_every: 3
  segment_bytes: 300B
network: {latency: 20us, duplicate: 20%}
clients:
  count: 1
  rate: 60/s
  keys: 1
  mix: {put: 100%}
timeline:
  - at: 80ms
    timeout: n3
  - during: 760ms..830ms
    partition: [n1, [n2, n3]]
  - at: 780ms
    timeout: n1
  - at: 800ms
    timeout: n1
  - at: 810ms
    disk: {sync: 0s..200ms, order: any, crash: 12}
    on: n1
  - at: 850ms
    timeout: n3
  - during: 1100ms..1150ms
    crash: n1
expect:
  - always: safety
