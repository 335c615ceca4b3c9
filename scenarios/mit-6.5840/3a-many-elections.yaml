# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 3A, TestManyElections3A.
#
# In each round, three of seven servers are isolated at random. The other four either include the leader or elect one.
#
# Catches: four connected servers without a leader; a returning server whose high term keeps the cluster unstable; two
# leaders in one term.
name: mit-3a-many-elections
about: In each of nine rounds, three of seven servers are isolated; the rest keep a leader.

duration: 12200ms
seeds: 1..200

cluster:
  nodes: 7
  election_timeout: 150ms..300ms
  heartbeat: 50ms

network:
  latency: 1ms..3ms

timeline:
  - repeat: 9
    every: 1200ms
    timeline:
      - during: 1s..2200ms       # each of the three alone
        partition: [[random(1)], [random(1)], [random(1)], rest]

expect:
  - always: safety
  - by: 1s
    leader: elected
  - by: 2200ms
    leader: elected
  - by: 3400ms
    leader: elected
  - by: 4600ms
    leader: elected
  - by: 5800ms
    leader: elected
  - by: 7000ms
    leader: elected
  - by: 8200ms
    leader: elected
  - by: 9400ms
    leader: elected
  - by: 10600ms
    leader: elected
  - by: 11800ms
    leader: elected
  - elections: ">= 4"
  - by: end
    replicas: identical
  - sometimes: [term-changes, split-vote, minority-leader-steps-down]
