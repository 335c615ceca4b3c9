# yaml-language-server: $schema=../schema.json
#
# Source: a fixed bug in the built-in Raft. snapshot-after-snapshot.mutant reverts the fix and makes this scenario fail.
#
# n3 returns and n4 joins. Each needs four seconds for a snapshot, and the writes take a tenth of their links. The bug:
# the leader compacted the entries after a snapshot while it was in flight, so both needed one snapshot after another.
name: snapshot-after-snapshot
about: A joiner and a returning voter catch up, although a snapshot transfer outlasts the leader's log.
duration: 30s
seeds: 1..200
cluster:
  nodes: 3
  election_timeout: 5s..10s
  heartbeat: 200ms
  pre_vote: true
  snapshot_every: 10
  snapshot_keep: 2
  snapshot_chunk: 4KiB
clients: {count: 1, rate: 5/s, keys: 300, mix: {put: 100%}, value_size: 200B}
timeline:
  - {at: 0s, timeout: n1}
  - {during: 500ms..5s, crash: n3}
  - {at: 1s, burst: {requests: 300, within: 3s}}
  - {during: 5s..30s, network: {bandwidth: 12KiB/s, to: [n3, n4]}}
  - {at: 5s, join: n4}
expect:
  - always: safety
  - {by: 25s, members: [n1, n2, n3, n4], subject: raftsim}
  - {during: 25s..30s, lag: "< 10", subject: raftsim}
  - sometimes: [snapshot-installed]
