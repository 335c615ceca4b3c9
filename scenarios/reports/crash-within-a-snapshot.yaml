# yaml-language-server: $schema=../schema.json
#
# Source: https://github.com/dgraph-io/dgraph/pull/2707.
#
# The report: a follower crashes while it receives a snapshot. The leader went on waiting for word of that snapshot, and
# sent nothing to the follower any more.
#
# Wrong would be: a follower that is back and gets nothing.
name: crash-within-a-snapshot
about: A follower that crashed while it received a snapshot gets it anew.
duration: 14s
seeds: 1..200

cluster:
  nodes: 3
  snapshot_every: 50
  snapshot_chunk: 64B
  max_inflight: 1              # the snapshot takes a while

clients:
  count: 4
  rate: 20/s
  keys: 4

timeline:
  - at: 0s
    timeout: n1                # n1 leads
  - during: 2s..7s
    crash: n3
  - during: 7060ms..8s         # it has begun to receive
    crash: n3

expect:
  - always: safety
  - history: linearizable
  - by: 11s
    lag: "< 20"
  - by: end
    replicas: identical
  - sometimes: [snapshot-installed]
