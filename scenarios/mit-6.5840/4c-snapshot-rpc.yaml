# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 4C, TestSnapshotRPC4C.
#
# The lab: one of three is cut off while the others write far more than a snapshot's worth; then another one is
# cut off, so that the first is needed, and has to be sent a snapshot.
#
# Wrong would be: a server brought up to date by a snapshot that does not know what it holds, or who had asked for
# what.
name: mit-4c-snapshot-rpc
about: A server is brought up to date by a snapshot and is needed for the next majority.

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
