# Syncs fail: of a follower, of the leader, of both. What was to be made durable may be on the disk or not, and a later
# sync would report success without saving it (the fsync of common systems). A node that is told so halts: there is
# nothing else by which it could find out what it still has. It reads its disk anew when it comes back.
#
# Wrong would be: a sync that is tried again and believed; an acknowledgement of what a failed sync should have saved.
name: failing-sync
about: Nodes whose syncs fail halt instead of trying again, and come back with what their disks hold.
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
