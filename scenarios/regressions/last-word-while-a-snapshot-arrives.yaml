# yaml-language-server: $schema=../schema.json
#
# Source: a fixed bug in the built-in Raft. last-word-while-a-snapshot-arrives.mutant reverts the fix and makes this
# scenario fail.
#
# n2 returns while n3 is down. During a snapshot transfer from n1, it acknowledges the whole log. The bug: n1 did not
# advance its commit index, and rejected all requests because its backlog was full.
name: last-word-while-a-snapshot-arrives
about: An acknowledgement during a snapshot transfer advances the commit index.
duration: 2s
seeds: 1..200
cluster:
  nodes: 3
  max_uncommitted_bytes: 1B
network: {latency: 5ms}
clients:
  count: 1
  rate: 20/s
  mix: {put: 100%}
timeline:
  - at: 0s
    timeout: n1
  - during: 100ms..600ms
    crash: n2
  - at: 600ms
    crash: n3
  - at: 600ms
    disk: {sync: 200ms}
    on: n2
  - at: 700ms
    snapshot: n1
expect:
  - always: safety
  - during: 1s..2s
    commits: ">= 2"
    subject: raftsim           # a leader that always checks its quorum steps down, because n2's syncs are so slow
