# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 4C, TestSnapshotSize4C.
#
# Many writes go to few keys. Compaction must keep the log below a size limit.
#
# Catches: a log that grows despite snapshots; snapshots that grow although the data does not.
name: mit-4c-snapshot-size
about: Logs stay short under many writes.

duration: 6s
seeds: 1..200

cluster:
  nodes: 3
  election_timeout: 150ms..300ms
  heartbeat: 50ms
  snapshot_every: 40
  snapshot_chunk: 1KiB

network:
  latency: 1ms..3ms

clients:
  count: 4
  rate: 80/s
  keys: 2
  mix: {get: 20%, put: 80%}
  timeout: 200ms

expect:
  - always: safety
  - history: linearizable
  - by: 1s
    leader: elected
  - during: 1s..6s
    commits: ">= 800"
  - log_entries: "<= 120"       # a snapshot every 40 entries, at hundreds of writes a second
  - sometimes: log-compacted
  - by: end
    replicas: identical
