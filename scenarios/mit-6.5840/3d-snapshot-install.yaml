# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 3D, TestSnapshotInstall3D.
#
# The lab: again and again one server is cut off, follower or leader, while the others commit more than a snapshot's worth; it
# comes back to a leader whose log does not reach down to where its own ends.
#
# Wrong would be: a leader that cannot bring such a follower up to date; one that comes back by the snapshot to
# a state of its own.
name: mit-3d-snapshot-install
about: Servers that were cut off for longer than the log reaches back are brought up to date by a snapshot.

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
