# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 3D, TestSnapshotBasic3D.
#
# Three servers run without faults and take a snapshot every ten commands.
#
# Catches: a command lost or applied twice at the compaction point; a log that is never compacted; a snapshot sent to
# an up-to-date follower.
name: mit-3d-snapshot-basic
about: A healthy cluster takes a snapshot every ten commands.

duration: 5s
seeds: 1..200

cluster:
  nodes: 3
  election_timeout: 150ms..300ms
  heartbeat: 50ms
  snapshot_every: 10
  snapshot_keep: 10

network:
  latency: 1ms..3ms

clients:
  count: 1
  rate: 60/s
  keys: 4
  mix: {get: 20%, put: 40%, append: 40%}

expect:
  - always: safety
  - history: linearizable
  - by: 1s
    leader: elected
  - elections: "== 1"
  - during: 1s..5s
    commits: ">= 100"
  - by: end
    replicas: identical
  - sometimes: log-compacted
