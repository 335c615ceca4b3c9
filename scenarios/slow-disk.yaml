# Disks take their time: first the leader's, whose own entries then count later than those of its followers (Raft dissertation
# §10.2.1, it writes in parallel with them), then one follower's, then everybody's, up to beyond the heartbeat. Crashes come
# while much is not synced; once nothing of it is left, once all of it, once it is torn.
#
# Wrong would be: an acknowledgement, or a commit by counting, before the disk has said so; a cluster that stops when one disk
# is slow.
name: slow-disk
about: Syncs take tens of milliseconds, and crashes come in between; nothing acknowledged is lost, and the others go on.
duration: 16s
seeds: 1..200

cluster:
  nodes: 5
  election_timeout: 150ms..300ms
  heartbeat: 50ms
  snapshot_every: 200
  snapshot_keep: 20

network:
  latency: 1ms..10ms
  loss: 1%

clients:
  count: 4
  rate: 50/s
  keys: 8
  mix: {get: 30%, put: 50%, append: 10%, cas: 10%}

timeline:
  - during: 2s..4s
    disk: {sync: 20ms..60ms}
    on: leader
  - during: 5s..7s
    disk: {sync: 100ms..400ms}
    on: follower
  - during: 8s..12s            # all of them, and crashes in between
    disk: {sync: 5ms..70ms}
  - during: 8500ms..9s
    disk: {unsynced: lost}
  - during: 8800ms..9500ms
    crash: [leader, follower]
  - during: 9900ms..10100ms
    disk: {unsynced: kept}
  - during: 10s..10500ms
    crash: [leader, follower]
  - during: 10900ms..11100ms
    disk: {unsynced: torn}
  - during: 11s..11500ms
    crash: [leader, follower]
  - during: 13s..15s           # slower than any patience
    disk: {sync: 1s}
    on: leader

expect:
  - always: safety
  - history: linearizable
  - by: 2s
    leader: elected
  - during: 2s..4s
    commits: ">= 20"
  - during: 5s..7s
    commits: ">= 20"
  - during: 13s..15s           # a majority of fast disks is enough
    commits: ">= 20"
    subject: raftsim           # others may apply an entry only once their own disk has it
  - by: end
    leader: elected
  - by: end
    replicas: identical
  - sometimes: [leader-crashed, restart-catches-up, log-compacted]
