# yaml-language-server: $schema=../schema.json
#
# Source: https://github.com/dgraph-io/dgraph/pull/2707.
#
# Reported bug: a follower crashed while receiving a snapshot. The leader kept waiting for the acknowledgement and
# never sent it anything again.
#
# Catches: a restarted follower that receives nothing.
name: crash-within-a-snapshot
about: A snapshot transfer restarts after the follower crashes.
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
  - during: 7060ms..8s         # during the transfer
    crash: n3

expect:
  - always: safety
  - history: linearizable
  - by: 11s
    lag: "< 20"
  - by: end
    replicas: identical
  - sometimes: [snapshot-installed]
