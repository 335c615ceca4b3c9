# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 4B, TestBasic4B.
#
# The lab: one client, a reliable network, no failures: each get sees the appends before it, in order.
#
# Wrong would be: an append that is lost, done twice, or seen out of order.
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
