# yaml-language-server: $schema=../schema.json
#
# Source: a fixed bug in the built-in Raft. snapshot-word-lost.mutant reverts the fix and makes this scenario fail.
#
# n3 installs a snapshot, but its acknowledgement is lost while the leader compacts again. The bug: the leader never
# retried, so n3 never caught up.
name: snapshot-word-lost
about: A lost snapshot acknowledgement does not stall the follower.
duration: 1130ms
seeds: 1..200
cluster:
  nodes: 3
  snapshot_every: 5
network:
  latency: 5ms
clients:
  count: 1
  rate: 20/s
  mix: {put: 100%}
timeline:
  - at: 0s
    disk: {sync: 30ms}
    on: n3
  - during: 100ms..1s
    crash: n3
  - during: 1100ms..1130ms
    cut: {from: n3, to: leader}
expect:
  - always: safety
  - replicas: identical
