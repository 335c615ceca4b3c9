# Demonstrates `leader: none`. Six nodes are partitioned three and three. Neither side has a quorum of four, so
# nothing commits. With CheckQuorum (Raft dissertation §6.2) the leader steps down. A new leader is elected once the
# partition heals.
#
# Catches: three of six counted as a majority.
name: even-split
about: Six nodes split three and three; there is no leader until the partition heals.
duration: 20s
seeds: 1..200
needs: check_quorum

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
