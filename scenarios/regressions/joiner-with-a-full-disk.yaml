# yaml-language-server: $schema=../schema.json
#
# Source: a fixed bug in the built-in Raft. joiner-with-a-full-disk.mutant reverts the fix and makes this scenario fail.
#
# n4 receives a snapshot that it cannot write, so the leader keeps repeating the last byte. The bug: each reply counted
# as progress, and the leader retained its log beyond ten election timeouts.
name: joiner-with-a-full-disk
about: A leader stops retaining entries for a joiner that cannot write its snapshot.
duration: 12s
seeds: 1..200
needs: snapshots
cluster: {nodes: 3, pre_vote: true, snapshot_every: 20, snapshot_chunk: 8KiB}
clients: {count: 1, rate: 20/s, keys: 1000, mix: {put: 100%}, value_size: 200B}
timeline:
  - {at: 0s, timeout: n1}
  - {at: 200ms, burst: {requests: 250, within: 700ms}}
  - {at: 1s, network: {bandwidth: 100KiB/s, to: n4}}
  - {at: 1s, join: n4}
  - {during: 1200ms..8s, disk: full, on: n4}
expect:
  - always: safety
  - {by: 8s, log_entries: "< 115", subject: raftsim} # ten election timeouts are 60 entries
