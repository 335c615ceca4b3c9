# yaml-language-server: $schema=./schema.json
#
# Shows: reads at a confirmed commit index (Raft dissertation §6.4) while the leader is cut off and does not know it.
# Some clients go on asking it. It cannot confirm that it still leads, so it answers nobody, while
# the majority has elected another that takes writes. Half of the reads go to followers, who ask the leader they know.
#
# Wrong would be: a read answered by the old leader, or by a follower cut off with it, that misses a write
# acknowledged by the new one; a new leader that answers before it knows what its predecessors committed.
name: reads-when-cut-off
about: >
  A leader that is cut off serves no reads, though it believes to lead and clients reach it.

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
