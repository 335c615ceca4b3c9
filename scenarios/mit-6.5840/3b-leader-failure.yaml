# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 3B, TestLeaderFailure3B.
#
# The first leader is isolated, and the other two elect a leader and keep committing. That leader is isolated too.
# Commands sent to any server must then not commit.
#
# Catches: a leader elected with one vote; two connected servers that make no progress; an isolated leader that
# commits.
name: mit-3b-leader-failure
about: Leaders are isolated in turn; two servers make progress, one does not.

duration: 5s
seeds: 1..200

cluster:
  nodes: 3
  election_timeout: 150ms..300ms
  heartbeat: 50ms

network:
  latency: 1ms..3ms

clients:
  rate: 0/s
  keys: 1
  mix: {put: 100%}
  timeout: 200ms

timeline:
  - at: 500ms
    burst: 1
  - during: 1s..5s
    partition: [[leader], rest]
  - at: 2s
    burst: 1
  - at: 2500ms
    burst: 1
  - during: 3500ms..5s
    partition: [[leader], rest]
  - at: 3550ms
    burst: 6                   # to any server the clients reach

expect:
  - always: safety
  - history: linearizable
  - by: 1s
    leader: elected
  - by: 2s
    leader: elected
  - during: 2s..3500ms
    commits: "== 2"
  - during: 3510ms..5s
    commits: "== 0"
    elections: "== 0"
  - during: 3510ms..5s
    terms: ">= 3"
  - by: end
    replicas: identical
  - sometimes: [partition-with-writes, minority-leader-steps-down, logs-diverge, conflict-truncated]
