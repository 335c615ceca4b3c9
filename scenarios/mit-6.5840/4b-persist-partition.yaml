# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 4B, TestPersistPartition4B.
#
# The lab: five clients, servers divided anew all the time, and all of them crashed at once now and then.
#
# Wrong would be: a minority that comes back from its disks and takes itself for a majority.
name: mit-4b-persist-partition
about: Five clients while the servers are divided and crash in turn.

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
