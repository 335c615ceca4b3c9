# Shows: `leader: none`. Six nodes are split three and three: neither side has a majority of four, so nobody leads with success and nothing is
# committed. With CheckQuorum (Raft dissertation §6.2) the leader notices that and steps down. When the split ends there is a leader at once.
#
# Wrong would be: a majority counted as three of six.
name: even-split
about: Six nodes are split three and three; nobody leads and nothing is committed until the split ends.
duration: 20s
seeds: 1..200

cluster:
  nodes: 6
  check_quorum: true

clients:
  count: 4
  rate: 20/s
  keys: 4

timeline:
  - during: 5s..12s
    partition: [[n1, n2, n3], rest]

expect:
  - always: safety
  - history: linearizable
  - during: 6s..12s
    leader: none
  - during: 6s..12s
    commits: "== 0"
  - by: 14s
    leader: elected
  - by: end
    replicas: identical
