# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 4A of 2024, TestUnreliableOneKey4A.
#
# Five clients append to one key on a lossy network. The final value must contain every append once, in each client's
# order.
#
# Catches: a retried append applied twice; a lost acknowledged append; a result delivered to the wrong client.
name: mit-4a-unreliable-one-key
about: Clients append to one key on a lossy network; each append is applied once.

duration: 6s
seeds: 1..200

cluster:
  nodes: 3
  election_timeout: 150ms..300ms
  heartbeat: 50ms

network:
  latency: 1ms..27ms
  loss: 10%
  duplicate: 2%

clients:
  count: 5
  rate: 10/s
  keys: 1
  mix: {get: 10%, append: 90%}
  timeout: 250ms

expect:
  - always: safety
  - history: linearizable
  - first_leader: "< 1s"       # lost heartbeats can depose a leader at any moment
  - commits: ">= 100"
  - by: end
    replicas: identical
  - sometimes: [retry-deduplicated]
