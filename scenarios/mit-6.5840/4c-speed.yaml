# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 4C, TestSpeed4C.
#
# One client makes 1,000 sequential appends with snapshots enabled. Latency must depend on the network, not on a
# timer.
#
# Catches: a leader that waits for a heartbeat or a snapshot before replicating.
name: mit-4c-speed
about: Operations take one round trip each, even with snapshots.

duration: 5s
seeds: 1..200

cluster:
  nodes: 3
  election_timeout: 150ms..300ms
  snapshot_every: 100
  heartbeat: 100ms

network:
  latency: 1ms..3ms

clients:
  count: 1
  rate: 1000/s
  keys: 1
  mix: {put: 50%, append: 50%}
  timeout: 200ms

expect:
  - always: safety
  - history: linearizable
  - by: 1s
    leader: elected
  - during: 1s..5s
    commits: ">= 400"           # 10 ms each at most; the lab allows 33
  - sometimes: log-compacted
  - by: end
    replicas: identical
