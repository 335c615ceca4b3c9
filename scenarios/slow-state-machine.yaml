# yaml-language-server: $schema=./schema.json
#
# A follower applies entries slowly, which clients do not notice. Then the leader does, and hands leadership to a
# healthy node. Last, the link from the new leader to one follower is slow, and the other follower completes the quorum.
#
# Catches: a read served before its index is applied; a snapshot that does not match its index; a slow follower that
# delays commits or causes an election; a backlog that is never applied.
name: slow-state-machine
about: State machines fall behind their logs; reads stay linearizable, and the backlog drains.
duration: 7s
seeds: 1..200

cluster:
  nodes: 3
  reads: index
  snapshot_every: 50
  batch_delay: 0

clients: {count: 4, rate: 20/s, keys: 2}

timeline:
  - {at: 0s, timeout: n1}
  - {during: 1s..2s, apply: 50ms..150ms, on: n3}
  - {during: 3s..5s, apply: 100ms, on: n1}
  - {at: 3.5s..4s, transfer: n2}
  - {during: 6s..7s, network: {latency: 60ms, from: n2, to: n3}}

expect:
  - always: safety
  - history: linearizable
  - {during: 1s..2.5s, latency: {p50: "< 50ms", max: "< 150ms"}}
  - {by: 4.5s, leader: n2}
  - {during: 5.2s..7s, lag: "< 20"}
  - {during: 5.2s..7s, downtime: "< 150ms"}
  - {during: 1s..7s, leaderless: "< 100ms"}
  - {during: 1s..7s, split_votes: "== 0"}
  - replicas: identical
