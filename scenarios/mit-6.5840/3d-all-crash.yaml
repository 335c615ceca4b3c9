# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 3D, TestSnapshotAllCrash3D.
#
# Five rounds: enough commands commit to trigger a snapshot, then all servers crash together and recover from the
# snapshot and the log after it.
#
# Catches: a committed command that is on no disk; indexes that restart from 1; a cluster that makes no progress.
name: mit-3d-all-crash
about: All servers crash repeatedly and recover from snapshots and logs.

duration: 10s
seeds: 1..200

cluster:
  nodes: 3
  election_timeout: 150ms..300ms
  heartbeat: 50ms
  snapshot_every: 10
  segment_bytes: 2KiB

network:
  latency: 1ms..3ms

clients:
  count: 2
  rate: 60/s
  keys: 4
  mix: {get: 20%, put: 60%, append: 20%}
  timeout: 200ms

timeline:
  - repeat: 5
    every: 1800ms
    timeline:
      - during: 1s..1100ms
        crash: all

expect:
  - always: safety
  - history: linearizable
  - by: 1s
    leader: elected
  - elections: ">= 5"
  - during: 1s..10s
    commits: ">= 250"
  - by: end
    replicas: identical
  - sometimes: [log-compacted, leader-crashed, term-changes, retry-deduplicated]
