# yaml-language-server: $schema=../schema.json
#
# Source: a fixed bug in the built-in Raft. released-snapshot-never-sent.mutant reverts the fix and makes this scenario
# fail.
#
# n3 returns to a leader that keeps no snapshot in memory, and takes several between two heartbeats. The bug: the leader
# serialized its store for n3, waited for n3's next reply, and had discarded the data by then.
name: released-snapshot-never-sent
about: A follower receives a snapshot of a large store, although the leader takes new ones more often than heartbeats.
duration: 4s
seeds: 1..200
cluster:
  nodes: 3
  election_timeout: 1s..2s
  heartbeat: 200ms
  pre_vote: true
  snapshot_every: 2
  max_retained_snapshot: 1B
network: {latency: 1ms}
clients: {count: 2, rate: 50/s, keys: 4, mix: {put: 100%}}
timeline:
  - {at: 0s, timeout: n1}
  - {during: 500ms..1s, crash: n3}
expect:
  - always: safety
  - {during: 3s..4s, lag: "< 50", subject: raftsim}
  - sometimes: [snapshot-installed]
