# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 3D, TestSnapshotInstallUnCrash3D.
#
# Like TestSnapshotInstallCrash3D, on a network that loses and delays messages. A follower crashes while receiving a
# snapshot, and a leader while sending one.
#
# Catches: a partial snapshot loaded after a restart; a snapshot acknowledged before it is durable.
name: mit-3d-install-un-crash
about: Servers crash during snapshot transfers on a lossy network.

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
        crash: follower
      - during: 1900ms..1950ms   # while it is being brought up to date
        crash: random(1)
      - during: 2s..2800ms
        crash: leader

expect:
  - always: safety
  - history: linearizable
  - during: 1s..16s
    commits: ">= 50"
  - by: end
    replicas: identical
  - sometimes: [snapshot-installed, log-compacted, leader-crashed, restart-catches-up, retry-deduplicated]
