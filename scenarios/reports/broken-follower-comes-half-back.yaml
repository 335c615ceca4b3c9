# yaml-language-server: $schema=../schema.json
#
# Source: https://github.com/etcd-io/etcd/issues/9563.
#
# Reported bug: an isolated follower could send half of its messages again, but still received none. The healthy nodes
# elected a new leader every few seconds.
#
# Catches: an election among the healthy nodes.
name: broken-follower-comes-half-back
about: A follower with a lossy one-way link does not disrupt the leader.
duration: 14s
seeds: 1..200

cluster:
  nodes: 3
  pre_vote: true
  check_quorum: true

clients:
  count: 4
  rate: 20/s
  keys: 4

timeline:
  - at: 0s
    timeout: n1                # n1 leads
  - during: 3s..5s
    partition: [n3, rest]
  - during: 5s..11s
    cut: {from: [n1, n2], to: n3}
  - during: 5s..11s
    network: {loss: 50%}
    on: n3

expect:
  - always: safety
  - history: linearizable
  - during: 3s..14s
    elections: "== 0"
  - by: end
    replicas: identical
