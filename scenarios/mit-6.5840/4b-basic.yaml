# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 4B, TestBasic4B.
#
# One client runs without faults. Each get must see all earlier appends, in order.
#
# Catches: an append that is lost, duplicated or reordered.
name: mit-4b-basic
about: One client on a healthy cluster sees its own appends in order.

duration: 5s
seeds: 1..200

cluster:
  nodes: 5
  election_timeout: 150ms..300ms
  heartbeat: 50ms

network:
  latency: 1ms..3ms

clients:
  count: 1
  rate: 60/s
  keys: 1
  mix: {get: 40%, put: 20%, append: 40%}
  timeout: 200ms

expect:
  - always: safety
  - history: linearizable
  - by: 1s
    leader: elected
  - elections: "== 1"
  - during: 1s..5s
    commits: ">= 100"
  - by: end
    replicas: identical
