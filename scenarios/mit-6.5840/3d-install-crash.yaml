# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 3D, TestSnapshotInstallCrash3D.
#
# In each round one server, follower or leader, is down while the others commit and compact their logs. It restarts
# and receives a snapshot.
#
# Catches: a server that loses its snapshot or the log after it; entries applied again although the snapshot covers
# them.
name: mit-3d-install-crash
about: Servers restart after the log was compacted and receive a snapshot.

duration: 16s
seeds: 1..200

cluster:
  nodes: 3
  election_timeout: 150ms..300ms
  heartbeat: 50ms
  snapshot_every: 10
  snapshot_chunk: 256B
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
  - repeat: 7
    every: 2s
    timeline:
      - during: 1s..1800ms
        crash: follower
      - during: 2s..2800ms
        crash: leader

expect:
  - always: safety
  - history: linearizable
  - by: 1s
    leader: elected
  - during: 1s..16s
    commits: ">= 500"
  - by: end
    replicas: identical
  - sometimes: [snapshot-installed, log-compacted, leader-crashed, restart-catches-up]
