# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 3D, TestSnapshotBasic3D.
#
# The lab: three servers on a reliable network, and a snapshot after every ten commands. Nobody fails.
#
# Wrong would be: a command lost or applied twice where the log was dropped; a log that is not dropped; a snapshot
# sent to a follower that has all it needs.
name: mit-3d-snapshot-basic
about: Snapshots every ten commands on a healthy cluster; nothing is lost and no follower needs one.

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
