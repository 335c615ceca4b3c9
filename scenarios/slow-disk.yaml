# Disks become slow: first the leader's, which writes in parallel with its followers (Raft dissertation §10.2.1), then
# one follower's, then all, up to more than a heartbeat interval. Nodes crash with many unsynced writes, which are
# lost, kept or torn.
#
# Catches: an acknowledgement or commit before fsync completes; a cluster that stalls on one slow disk.
name: slow-disk
about: Nodes crash during slow fsyncs; no acknowledged write is lost.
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
  - during: 13s..15s           # slower than any timeout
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
    subject: raftsim           # other Rafts may apply an entry only once their own disk has it
  - by: end
    leader: elected
  - by: end
    replicas: identical
  - sometimes: [leader-crashed, restart-catches-up, log-compacted]
