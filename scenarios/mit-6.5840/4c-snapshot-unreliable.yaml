# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 4C, TestSnapshotUnreliable4C.
#
# Five clients run with snapshots enabled on a network that loses and delays messages.
#
# Catches: a snapshot chunk that is never resent, or is added to the wrong snapshot.
name: mit-4c-snapshot-unreliable
about: Five clients with snapshots on a lossy network.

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
