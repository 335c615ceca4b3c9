# yaml-language-server: $schema=../schema.json
#
# Source: a fixed bug in the built-in Raft. log-kept-while-a-snapshot-waits.mutant reverts the fix and makes this
# scenario fail.
#
# n2 receives a snapshot while writing its own. Its own completes, but the disk is too full for the received one. The
# bug: n2 did not compact its log, which would have freed the space.
name: log-kept-while-a-snapshot-waits
about: A node compacts its log to make space for a received snapshot.
duration: 1500ms
seeds: 1..200
cluster:
  nodes: 3
  pre_vote: true
  snapshot_every: 20
network:
  latency: 1ms
clients:
  count: 2
  rate: 40/s
  mix: {put: 100%}
timeline:
  - at: 0s
    timeout: n1
  - during: 200ms..470ms
    partition: [n2, rest]
  - at: 400ms
    disk: {sync: 60ms}
    on: n2
  - at: 450ms
    snapshot: n2
  - at: 500ms
    disk: full
    on: n2
expect:
  - always: safety
