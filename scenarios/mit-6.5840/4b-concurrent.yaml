# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 4B, TestConcurrent4B.
#
# Five clients run concurrently, without faults.
#
# Catches: a history that is not linearizable.
name: mit-4b-concurrent
about: Five concurrent clients on a healthy cluster.

duration: 5s
seeds: 1..200

cluster:
  nodes: 5
  election_timeout: 150ms..300ms
  heartbeat: 50ms

network:
  latency: 1ms..3ms

clients:
  count: 5
  rate: 50/s
  keys: 5
  mix: {get: 40%, put: 20%, append: 40%}
  timeout: 200ms

expect:
  - always: safety
  - history: linearizable
  - by: 1s
    leader: elected
  - elections: "== 1"
  - during: 1s..5s
    commits: ">= 400"
  - by: end
    replicas: identical
