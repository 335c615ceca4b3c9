# yaml-language-server: $schema=../schema.json
#
# Source: MIT 6.5840, lab 4B, TestOnePartition4B.
#
# The lab: the leader and one more of five are parted from the other three. Clients of the three are served; those
# of the two are not, neither puts nor gets, until the partition ends, and then they are.
#
# Wrong would be: a get answered by the two, who do not know what was put since; a put acknowledged by them; a client that
# waits for ever for a leader who has stepped down.
name: mit-4b-one-partition
about: The leader is parted from the majority; clients there are served, those it has are not, not even reads.

duration: 6s
seeds: 1..200

cluster:
  nodes: 5
  election_timeout: 150ms..300ms
  heartbeat: 50ms
  reads: index                 # what a leader could answer by itself, were it not to ask the others

network:
  latency: 1ms..3ms

clients:
  count: 12
  rate: 20/s
  keys: 3
  mix: {get: 90%, put: 10%}    # some read from the old leader for long, while others have moved on and write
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
