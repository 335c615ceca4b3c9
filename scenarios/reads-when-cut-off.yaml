# yaml-language-server: $schema=./schema.json
#
# ReadIndex reads (Raft dissertation §6.4) while the leader is unknowingly partitioned away. Some clients keep reading
# from it. It cannot confirm its leadership, so it must not reply, while the majority elects a new leader and accepts
# writes. Half of the reads go to followers.
#
# Catches: a stale read at the old leader or a follower on its side; a new leader that serves reads before committing
# an entry of its term.
name: reads-when-cut-off
about: An isolated leader must not serve ReadIndex reads.

duration: 9s
seeds: 1..200

cluster:
  nodes: 5
  election_timeout: 150ms..450ms
  heartbeat: 50ms
  reads: index                 # and without check_quorum: the old leader never steps down by itself

network:
  latency: 1ms..10ms

clients:
  count: 12                    # most of them only read for a while, and do not notice
  rate: 50/s
  keys: 2
  mix: {get: 90%, put: 8%, cas: 2%}
  timeout: 150ms

timeline:
  - repeat: 4
    every: 1800ms
    timeline:
      - during: 1s..2200ms
        partition: [[leader, follower], rest]

expect:
  - always: safety
  - history: linearizable
  - by: 1s
    leader: elected
  - during: 1s..2200ms         # the majority goes on
    commits: ">= 1"
  - during: 2300ms..2800ms
    commits: ">= 5"
  - by: end
    replicas: identical
  - sometimes: [partition-with-writes, minority-leader-steps-down]
