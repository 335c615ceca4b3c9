# yaml-language-server: $schema=../schema.json
#
# Source: a fixed bug in the built-in Raft. snapshot-for-a-dead-follower.mutant reverts the fix and makes this scenario
# fail.
#
# The leader compacts its log three times while n3 is down. The bug: it began to send the first snapshot to the dead
# node, and finished that obsolete snapshot before it sent the latest.
name: snapshot-for-a-dead-follower
about: A voter that was down for long receives only the latest snapshot.
duration: 2s
seeds: 1..200
cluster: {nodes: 3, pre_vote: true, max_inflight: 2, snapshot_chunk: 128B}
clients: {count: 1, rate: 20/s, keys: 1, mix: {put: 100%}, value_size: 1KiB}
timeline:
  - {at: 0s, timeout: n1}
  - {during: 200ms..1500ms, crash: n3}
  - {at: 600ms, snapshot: n1}
  - {at: 1s, snapshot: n1}
  - {at: 1400ms, snapshot: n1}
expect:
  - always: safety
  - {during: 1500ms..2s, snapshot_parts: "< 14", subject: raftsim} # a snapshot has nine chunks
  - replicas: identical
  - sometimes: [snapshot-installed]
