# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 4C, TestSnapshotRecover4C.
#
# One client runs with snapshots enabled while all servers repeatedly crash together.
#
# Catches: operations lost between a snapshot and the log after it.
name: mit-4c-snapshot-recover
about: One client; all servers crash and recover from snapshots.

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
  latency: 1ms..3ms

clients:
  count: 1
  rate: 60/s
  keys: 1
  mix: {get: 40%, put: 20%, append: 40%}
  timeout: 200ms

timeline:
  - repeat: 6
    every: 1400ms
    timeline:
      - during: 1s..1100ms
        crash: all

expect:
  - always: safety
  - history: linearizable
  - by: 1s
    leader: elected
  - during: 1s..10s
    commits: ">= 100"
    elections: ">= 6"
  - sometimes: [log-compacted, leader-crashed, retry-deduplicated]
  - by: end
    replicas: identical
