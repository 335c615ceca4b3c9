# Disks fill up: a follower's, then the leader's, then a follower's and the leader's at once, under load and while snapshots are
# taken. A node that cannot write what it has to promise halts at once, in the middle of a write perhaps; it is restarted when there
# is room again, and reads what the full disk left of that write.
#
# Wrong would be: a promise that was not written; a node that goes on with a log that its disk does not hold; a half written
# batch or snapshot that a boot takes for damage, or for whole.
name: full-disk
about: Nodes whose disks are full halt before they promise what they cannot write, and come back when there is room.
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
