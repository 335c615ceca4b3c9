# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 4B, TestPersistPartition4B.
#
# Five clients run while partitions change continuously and all servers occasionally crash together.
#
# Catches: a minority that acts as a majority after a restart.
name: mit-4b-persist-partition
about: Five clients with partitions and cluster-wide crashes.

duration: 11s
seeds: 1..200

cluster:
  nodes: 5
  election_timeout: 150ms..300ms
  heartbeat: 50ms

network:
  latency: 1ms..3ms

clients:
  count: 5
  rate: 30/s
  keys: 5
  mix: {get: 40%, put: 20%, append: 40%}
  timeout: 200ms

timeline:
  - repeat: 4
    every: 2s
    timeline:
      - during: 1s..1700ms
        partition: [[random(2)], rest]
      - during: 1750ms..1850ms
        crash: all

expect:
  - always: safety
  - history: linearizable
  - by: 1s
    leader: elected
  - during: 1s..11s
    commits: ">= 200"
    elections: ">= 4"
  - sometimes: [partition-with-writes, leader-crashed, minority-leader-steps-down]
  - by: end
    replicas: identical
