# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 4B, TestUnreliable4B.
#
# Five clients run on a network that loses and delays messages, so requests are retried.
#
# Catches: a request applied once per retry.
name: mit-4b-unreliable
about: Five clients on a lossy network; retried requests are applied once.

duration: 8s
seeds: 1..200

cluster:
  nodes: 5
  election_timeout: 150ms..300ms
  heartbeat: 50ms

network:
  latency: 1ms..27ms
  loss: 10%

clients:
  count: 5
  rate: 40/s
  keys: 5
  mix: {get: 40%, put: 20%, append: 40%}
  timeout: 200ms

expect:
  - always: safety
  - history: linearizable
  - during: 1s..8s
    commits: ">= 150"
  - by: end
    replicas: identical
