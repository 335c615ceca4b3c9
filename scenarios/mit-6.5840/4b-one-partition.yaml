# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 4B, TestOnePartition4B.
#
# The leader and one follower are partitioned from the other three. The majority serves its clients. The minority must
# serve neither puts nor gets until the partition heals.
#
# Catches: a get or put served by the minority; a client that waits forever for a deposed leader.
name: mit-4b-one-partition
about: The leader is in the minority; only the majority serves reads and writes.

duration: 6s
seeds: 1..200

cluster:
  nodes: 5
  election_timeout: 150ms..300ms
  heartbeat: 50ms
  reads: index                 # reads bypass the log, so a buggy leader could serve them alone

network:
  latency: 1ms..3ms

clients:
  count: 12
  rate: 20/s
  keys: 3
  mix: {get: 90%, put: 10%}    # some clients keep reading from the old leader while others write
  timeout: 300ms

timeline:
  - during: 1s..3500ms
    partition: [[leader, follower], rest]
  - at: 4s
    burst: 8

expect:
  - always: safety
  - history: linearizable
  - by: 1s
    leader: elected
  - during: 1s..3500ms
    commits: ">= 20"
    elections: ">= 1"
  - by: 4500ms
    leader: elected
  - during: 4500ms..6s
    commits: ">= 12"
  - by: end
    replicas: identical
  - sometimes: [partition-with-writes, minority-leader-steps-down, logs-diverge, conflict-truncated]
