# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 4C, TestSnapshotUnreliableRecover4C.
#
# Five clients run with snapshots enabled on a lossy, slow network while all servers repeatedly crash together.
#
# Catches: a server that restarts with state older than its snapshot.
name: mit-4c-snapshot-unreliable-recover
about: Five clients with snapshots, loss and cluster-wide crashes.

duration: 10s
seeds: 1..200

cluster:
  nodes: 5
  election_timeout: 150ms..300ms
  heartbeat: 50ms
  snapshot_every: 40
  snapshot_chunk: 1KiB
  segment_bytes: 4KiB

network:
  latency: 1ms..27ms
  loss: 10%

clients:
  count: 5
  rate: 30/s
  keys: 5
  mix: {get: 40%, put: 20%, append: 40%}
  timeout: 200ms

timeline:
  - repeat: 4
    every: 2s
    timeline:
      - during: 1500ms..1600ms
        crash: all

expect:
  - always: safety
  - history: linearizable
  - during: 1s..10s
    commits: ">= 75"
    elections: ">= 4"
  - sometimes: [log-compacted, leader-crashed, retry-deduplicated]
  - by: end
    replicas: identical
