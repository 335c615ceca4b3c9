# yaml-language-server: $schema=../schema.json
#
# Source: https://github.com/hashicorp/raft/issues/212.
#
# Reported bug: a follower was down so long that the leader had compacted the entries it needed. The snapshot transfer
# never succeeded.
#
# Catches: a running follower that stays behind.
name: follower-days-behind
about: A follower that needs compacted entries catches up from a snapshot.
duration: 14s
seeds: 1..200

cluster:
  nodes: 3
  snapshot_every: 50
  snapshot_chunk: 1KiB

clients:
  count: 4
  rate: 20/s
  keys: 4

timeline:
  - during: 2s..9s
    crash: follower

expect:
  - always: safety
  - history: linearizable
  - by: 11s
    lag: "< 20"
  - by: end
    replicas: identical
  - sometimes: [snapshot-installed]
