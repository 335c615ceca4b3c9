# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 3D, TestSnapshotInstall3D.
#
# In each round one server, follower or leader, is isolated while the others commit and compact their logs. When it
# reconnects, the leader no longer has the entries it needs.
#
# Catches: a follower that never catches up; a state machine that diverges after installing the snapshot.
name: mit-3d-snapshot-install
about: Isolated servers catch up from a snapshot.

duration: 16s
seeds: 1..200

cluster:
  nodes: 3
  election_timeout: 150ms..300ms
  heartbeat: 50ms
  snapshot_every: 10
  snapshot_chunk: 256B

network:
  latency: 1ms..3ms

clients:
  count: 2
  rate: 60/s
  keys: 4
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
  - by: 1s
    leader: elected
  - during: 1s..16s
    commits: ">= 500"
  - by: end
    replicas: identical
  - sometimes: [snapshot-installed, log-compacted, partition-with-writes, minority-leader-steps-down]
