# A leader takes snapshots, and its log is in short files, while it crashes again and again whenever its disk writes.
name: base-not-repeated
duration: 1700ms
cluster:
  nodes: 4
  election_timeout: 10s
  heartbeat: 10ms
  reads: index
  snapshot_every: 3
  segment_bytes: 300B
network: {latency: 20us}
clients:
  count: 3
  rate: 10/s
  keys: 1
  mix: {get: 50%, put: 50%}
  timeout: 100ms
  reads_anywhere: true
timeline:
  - at: 90ms
    timeout: n3
  - at: 1s
    disk: {crash: 6}
    on: n3
  - at: 1100ms
    timeout: n4
expect:
  - always: safety
