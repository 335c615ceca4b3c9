# n3 receives a snapshot while it is writing its own. The disk fills up and its own fails, so the received one is next.
name: waiting-snapshot-lost
duration: 3s
cluster: {nodes: 3, pre_vote: true, snapshot_every: 1000, snapshot_keep: 1, snapshot_write: 64B}
network: {latency: 1ms}
clients: {count: 1, rate: 20/s, keys: 4, mix: {put: 100%}, value_size: 400B, timeout: 50ms}
timeline:
  - {at: 10ms, timeout: n1}
  - {during: 500ms..1200ms, partition: [[n3], rest]}
  - {at: 1s, snapshot: n1}
  - {during: 1100ms..1600ms, disk: {sync: 60ms}, on: n3}
  - {at: 1190ms, snapshot: n3}
  - {during: 1400ms..1600ms, disk: full, on: n3}
expect:
  - replicas: identical
