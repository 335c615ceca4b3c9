# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 3B, TestFailNoAgree3B.
#
# Three of five servers are isolated. A command sent to the leader must not commit within two election timeouts. After
# they reconnect, commands commit again, possibly under a leader that never saw that command.
#
# Catches: a commit by two of five; an uncommitted command that blocks later ones.
name: mit-3b-fail-no-agree
about: Nothing commits while three of five servers are isolated.

duration: 5s
seeds: 1..200

cluster:
  nodes: 5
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
  - during: 1s..3s
    partition: [[leader, follower], [follower], [follower], rest]
  - at: 1050ms
    burst: 1
  - at: 4s
    burst: 1

expect:
  - always: safety
  - history: linearizable
  - by: 1s
    leader: elected
  - during: 1s..3s
    commits: "== 0"
    elections: "== 0"
  - during: 1s..3s
    terms: ">= 3"              # the isolated servers campaign
  - by: 4s
    leader: elected
  - during: 4s..5s
    commits: "== 1"
    terms: "== 0"
  - by: end
    replicas: identical
  - sometimes: [term-changes, logs-diverge, conflict-truncated, earlier-term-committed]
