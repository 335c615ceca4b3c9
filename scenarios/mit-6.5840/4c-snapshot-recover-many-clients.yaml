# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 4C, TestSnapshotRecoverManyClients4C.
#
# Many clients run with snapshots enabled while all servers repeatedly crash together.
#
# Catches: a request applied twice because the snapshot omitted its session.
name: mit-4c-snapshot-recover-many-clients
about: Fifteen clients; seven servers crash together and recover from snapshots.

duration: 9s
seeds: 1..200

cluster:
  nodes: 7
  election_timeout: 150ms..300ms
  heartbeat: 50ms
  snapshot_every: 40
  snapshot_chunk: 1KiB
  segment_bytes: 4KiB

network:
  latency: 1ms..3ms

clients:
  count: 15
  rate: 20/s
  keys: 15
  mix: {get: 40%, put: 20%, append: 40%}
  timeout: 200ms

timeline:
  - repeat: 5
    every: 1500ms
    timeline:
      - during: 1s..1100ms
        crash: all

expect:
  - always: safety
  - history: linearizable
  - by: 1s
    leader: elected
  - during: 1s..9s
    commits: ">= 500"
    elections: ">= 5"
  - sometimes: [log-compacted, leader-crashed, retry-deduplicated]
  - by: end
    replicas: identical
