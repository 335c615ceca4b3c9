# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 4B, TestManyPartitionsOneClient4B.
#
# One client runs while the servers are repeatedly repartitioned.
#
# Catches: a request served by a minority.
name: mit-4b-many-partitions-one-client
about: One client runs while the servers are repeatedly repartitioned.

duration: 10s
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

timeline:
  - repeat: 8
    every: 1s
    timeline:
      - during: 1s..1600ms
        partition: [majority, rest]
      - during: 1650ms..1950ms
        partition: [[random(1)], [random(1)], rest]

expect:
  - always: safety
  - history: linearizable
  - by: 1s
    leader: elected
  - during: 1s..10s
    commits: ">= 50"
    elections: ">= 2"
  - sometimes: [partition-with-writes, minority-leader-steps-down]
  - by: end
    replicas: identical
