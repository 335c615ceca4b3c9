# fsync fails on a follower, on the leader, then on both. After a failed fsync the data may or may not be on disk, and
# on common systems a retry reports success without writing it. The node must halt and reread its disk on restart.
#
# Catches: a node that trusts a retried fsync; an acknowledgement of data whose fsync failed.
name: failing-sync
about: Nodes halt when fsync fails, and recover from their disks.
duration: 14s
seeds: 1..200

cluster:
  nodes: 5
  election_timeout: 150ms..300ms
  heartbeat: 50ms
  snapshot_every: 100
  snapshot_keep: 10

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
    disk: {fail: sync}
    on: follower
  - during: 4s..5s
    disk: {fail: sync, unsynced: lost}
    on: leader
  - repeat: 6
    every: 1s
    timeline:
      - during: 6s..6020ms     # one sync or none
        disk: {fail: sync, sync: 1ms..5ms}
        on: random(1)
      - during: 6200ms..6500ms
        disk: {fail: sync, unsynced: torn}
        on: [leader, follower]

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
  - sometimes: [halted-by-disk, leader-crashed, restart-catches-up]
