# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 4B, TestManyPartitionsManyClients4B.
#
# Five clients run while five servers are repartitioned at random about once a second. Afterwards the clients must
# make progress, and the history must be linearizable.
#
# Catches: two sides that both serve requests; a request applied again after a repartition; an acknowledgement without
# a quorum.
name: mit-4b-many-partitions
about: Five clients run while five servers are repeatedly repartitioned.

duration: 10s
seeds: 1..200

cluster:
  nodes: 5
  election_timeout: 150ms..300ms
  heartbeat: 50ms

network:
  latency: 1ms..3ms

clients:
  count: 5
  rate: 40/s
  keys: 5
  mix: {get: 40%, put: 20%, append: 30%, cas: 10%}
  timeout: 200ms

timeline:
  - repeat: 5                  # one after the other without a pause
    every: 1500ms
    timeline:
      - during: 1s..1600ms
        partition: [[random(2)], rest]
      - during: 1600ms..2s
        partition: [[random(2)], [random(2)], rest]
      - during: 2s..2500ms
        partition: [[random(1)], rest]

expect:
  - always: safety
  - history: linearizable
  - by: 1s
    leader: elected
  - during: 1s..8500ms
    commits: ">= 450"
    elections: ">= 3"
    subject: raftsim           # in other Rafts, a candidate with a stale log may delay the election
  - by: 9s
    leader: elected
  - during: 9s..10s
    commits: ">= 150"
    subject: raftsim
  - by: end
    replicas: identical
  - sometimes:
      - partition-with-writes
      - minority-leader-steps-down
      - logs-diverge
      - conflict-truncated
      - retry-deduplicated
      - earlier-term-committed
