# A voter dies for good, which is the usual reason for a removal (Raft dissertation §4). The others remove it without its
# help. A second voter then dies, so the last two are a majority only if the removal has taken effect.
#
# Catches: a membership change that waits for every voter; a quorum that still counts the removed node.
name: dead-member
about: A dead voter is removed, and no longer counts for the quorum.
duration: 7s
seeds: 1..200

cluster:
  nodes: 4
  election_timeout: 150ms..300ms
  heartbeat: 50ms

clients:
  count: 2
  rate: 10/s

timeline:
  - at: 1s
    crash: n4
  - at: 2s
    remove: n4
  - at: 5s
    crash: n3

expect:
  - always: safety
  - history: linearizable
  - by: end
    members: [n1, n2, n3]
  - by: end
    leader: elected
  - by: end
    replicas: identical
