# Disks fill up under load and during snapshots: a follower's, the leader's, then both. A node that cannot write its
# log halts, possibly in the middle of a write. It restarts once there is free space, and recovers from the partial
# write.
#
# Catches: an acknowledgement of unwritten data; a node that keeps running with a log that is not on disk; a partial
# batch or snapshot that recovery treats as corrupt or as complete.
name: full-disk
about: Nodes halt when their disks fill up, and recover once there is free space.
duration: 14s
seeds: 1..200

cluster:
  nodes: 5
  election_timeout: 150ms..300ms
  heartbeat: 50ms
  snapshot_every: 100
  snapshot_keep: 10
  segment_bytes: 4KiB

network:
  latency: 1ms..10ms
  loss: 1%

clients:
  count: 4
  rate: 50/s
  keys: 8
  mix: {get: 30%, put: 50%, append: 10%, cas: 10%}

timeline:
  - during: 2s..3s
    disk: full
    on: follower
  - during: 4s..5s
    disk: full
    on: leader
  - repeat: 4
    every: 1500ms
    timeline:
      - during: 6s..6700ms
        disk: full
        on: [leader, follower]
      - during: 6100ms..6500ms # restarted while it is still full
        crash: random(1)

expect:
  - always: safety
  - history: linearizable
  - by: 2s
    leader: elected
  - during: 2s..3s
    commits: ">= 1"
  - during: 4s..5s
    commits: ">= 1"
  - by: end
    leader: elected
  - by: end
    replicas: identical
  - sometimes: [halted-by-disk, leader-crashed, restart-catches-up, log-compacted]
