# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 3D, TestSnapshotInstallCrash3D.
#
# The lab: again and again one server crashes, follower or leader, while the others commit more than a snapshot's worth;
# it comes back from its disk, and is sent a snapshot.
#
# Wrong would be: a server that has forgotten its own snapshot, or boots from one without the log that goes with it; one
# that applies again what its snapshot holds.
name: mit-3d-install-crash
about: Servers that were down for longer than the log reaches back come back from their disks and are sent a snapshot.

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
