# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 3D, TestSnapshotInstallUnreliable3D.
#
# Like TestSnapshotInstall3D, but snapshot chunks are lost, duplicated, or overtaken by chunks of a later snapshot.
#
# Catches: chunks of two snapshots mixed together; a transfer that restarts after every loss; a follower rolled back
# by a stale chunk.
name: mit-3d-install-unreliable
about: Snapshot chunks are lost, duplicated and delayed.

duration: 16s
seeds: 1..200

cluster:
  nodes: 3
  election_timeout: 150ms..300ms
  heartbeat: 50ms
  snapshot_every: 10
  snapshot_chunk: 256B

network:
  latency: 1ms..27ms
  loss: 10%
  duplicate: 5%
  reorder: 10%

clients:
  count: 2
  rate: 60/s
  keys: 8
  mix: {get: 20%, put: 60%, append: 20%}
  timeout: 200ms

timeline:
  - repeat: 7
    every: 2s
    timeline:
      - during: 1s..1800ms
        partition: [[follower], rest]
      - during: 2s..2800ms
        partition: [[leader], rest]

expect:
  - always: safety
  - history: linearizable
  - during: 1s..16s
    commits: ">= 50"
  - by: end
    replicas: identical
  - sometimes: [snapshot-installed, log-compacted, partition-with-writes, minority-leader-steps-down, retry-deduplicated]
