# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 4B, TestPersistPartitionUnreliableLinearizable4B.
#
# Fifteen clients use random keys on seven servers. The network loses and delays messages, partitions change
# continuously, and all servers occasionally crash together.
#
# Catches: a history that is not linearizable.
name: mit-4b-persist-partition-unreliable
about: Fifteen clients and seven servers with loss, partitions and cluster-wide crashes.

duration: 10s
seeds: 1..200

cluster:
  nodes: 7
  election_timeout: 150ms..300ms
  heartbeat: 50ms

network:
  latency: 1ms..27ms
  loss: 10%

clients:
  count: 15
  rate: 15/s
  keys: 15
  mix: {get: 40%, put: 20%, append: 30%, cas: 10%}
  timeout: 200ms

timeline:
  - repeat: 3
    every: 2500ms
    timeline:
      - during: 1s..1800ms
        partition: [[random(3)], rest]
      - during: 1800ms..2500ms
        partition: [[random(2)], [random(1)], rest]
      - during: 2600ms..2700ms
        crash: all
  - at: 8500ms                 # the network heals
    network: {latency: 1ms..3ms, loss: 0%}

expect:
  - always: safety
  - history: linearizable
  - during: 1s..8500ms
    commits: ">= 100"
    elections: ">= 3"
  - by: 9200ms
    leader: elected
  - during: 9200ms..10s
    commits: ">= 150"
  - by: end
    replicas: identical
  - sometimes:
      - leader-crashed
      - partition-with-writes
      - minority-leader-steps-down
      - logs-diverge
      - conflict-truncated
      - retry-deduplicated
      - earlier-term-committed
