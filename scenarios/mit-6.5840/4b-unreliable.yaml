# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 4B, TestUnreliable4B.
#
# The lab: five clients and a network that loses and delays, so that requests and answers get lost and are sent
# again.
#
# Wrong would be: a request that takes effect once more for each time it was sent.
name: mit-4b-unreliable
about: Five clients on a network that loses and delays; retried requests take effect once.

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
