# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 3D, TestSnapshotInstallUnreliable3D.
#
# The lab: the same as TestSnapshotInstall3D, and the network loses and delays: parts of snapshots get lost, come
# twice, and come after those of a later one.
#
# Wrong would be: a snapshot put together of parts of two; one that starts over whenever a part is lost; a follower
# set back by a late part of an old snapshot.
name: mit-3d-install-unreliable
about: Snapshots get through a network that loses, repeats and delays their parts.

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
