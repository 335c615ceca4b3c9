# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 4C, TestSnapshotUnreliable4C.
#
# The lab: five clients with snapshots on a network that loses and delays.
#
# Wrong would be: a part of a snapshot that is lost for good, or taken for another's.
name: mit-4c-snapshot-unreliable
about: Five clients with snapshots on a network that loses and delays.

duration: 9s
seeds: 1..200

cluster:
  nodes: 5
  election_timeout: 150ms..300ms
  heartbeat: 50ms
  snapshot_every: 40
  snapshot_chunk: 1KiB

network:
  latency: 1ms..27ms
  loss: 10%

clients:
  count: 5
  rate: 40/s
  keys: 5
  mix: {get: 40%, put: 20%, append: 40%}
  timeout: 200ms

expect:
  - always: safety
  - history: linearizable
  - during: 1s..9s
    commits: ">= 100"
  - sometimes: log-compacted
  - by: end
    replicas: identical
