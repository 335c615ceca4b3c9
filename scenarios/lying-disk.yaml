# Demonstrates `disk: {sync: lies}`. Disks report a successful fsync while the data is still in their cache. All nodes
# lose power, and acknowledged entries vanish from some disks. No Raft can recover them. A node that detects the loss
# refuses to start, so the cluster stops instead of dropping acknowledged writes.
#
# Catches: a leader that is elected without those entries and overwrites them.
name: lying-disk
about: Disks lie about fsync; after a power failure, nodes with lost entries refuse to start.
duration: 10s
seeds: 1..200

cluster:
  nodes: 3

clients:
  count: 4
  rate: 40/s
  keys: 4

timeline:
  - at: 3s
    disk: {sync: lies, unsynced: lost}
  - during: 5s..6s
    crash: all

expect:
  - always: safety
  - history: linearizable
