# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 4C, TestSnapshotRPC4C.
#
# One of three servers is isolated while the others write and compact their logs. Then a different server is isolated,
# so the first must install a snapshot to form a quorum.
#
# Catches: a server that lacks data or client sessions after installing a snapshot.
name: mit-4c-snapshot-rpc
about: A server catches up from a snapshot and is needed for the next quorum.

duration: 8s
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
  count: 3
  rate: 60/s
  keys: 10
  mix: {get: 40%, put: 20%, append: 40%}
  timeout: 200ms

timeline:
  - during: 1s..3s
    partition: [[n3], rest]
  - during: 3500ms..5500ms
    partition: [[n1], rest]

expect:
  - always: safety
  - history: linearizable
  - by: 1s
    leader: elected
  - during: 1200ms..3s
    commits: ">= 100"
  - during: 4200ms..5500ms
    commits: ">= 30"
  - sometimes: [snapshot-installed, log-compacted, partition-with-writes]
  - by: end
    replicas: identical
