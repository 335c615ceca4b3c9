# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 3B, TestRejoin3B.
#
# An isolated leader appends three commands that cannot commit, while the others commit one under a new leader. Then
# the new leader is isolated and the old one reconnects. It commits again with the third server, which overwrites its
# three entries. Finally the network heals.
#
# Catches: uncommitted entries that replace committed ones; a leader that lacks committed entries; a leader that
# cannot find where the logs match.
name: mit-3b-rejoin
about: An old leader rejoins with uncommitted entries just as its successor is isolated.

duration: 6s
seeds: 1..200

cluster:
  nodes: 3
  election_timeout: 150ms..300ms
  heartbeat: 50ms

network:
  latency: 1ms..3ms

clients:
  rate: 0/s
  keys: 2
  mix: {put: 50%, append: 50%}
  timeout: 200ms

timeline:
  - at: 500ms
    burst: 1
  - during: 1s..3s
    partition: [[leader], rest]
  - at: 1010ms                 # the others still name it as the leader
    burst: 3
  - at: 2500ms
    burst: 1
  - during: 3s..4500ms         # its successor, as it comes back
    partition: [[leader], rest]
  - at: 4s
    burst: 1
  - at: 5500ms
    burst: 1

expect:
  - always: safety
  - history: linearizable
  - by: 1s
    leader: elected
  - during: 1s..3s
    commits: "== 5"            # the three once their clients turn to the new leader, one more, and its no-op
    elections: "== 1"
  - during: 3s..4500ms
    commits: "== 2"
    elections: "== 1"
  - during: 5500ms..6s
    commits: "== 1"
  - by: end
    replicas: identical
  - sometimes: [logs-diverge, conflict-truncated, minority-leader-steps-down]
