# yaml-language-server: $schema=../schema.json
#
# Source: https://github.com/hashicorp/raft/issues/212.
#
# The report: a follower was down for so long that the leader has dropped the entries it lacks. It needs a snapshot, and
# leader and follower tried in vain to pass it on.
#
# Wrong would be: a follower that is up and stays behind.
name: follower-days-behind
about: A follower that lacks what was dropped from the log gets a snapshot and catches up.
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
