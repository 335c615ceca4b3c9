# yaml-language-server: $schema=../schema.json
#
# Source: https://github.com/etcd-io/etcd/issues/9563.
#
# The report: a follower is cut off. Then half of what it sends gets out again, and still nothing gets in. The healthy
# rest elected a new leader every few seconds.
#
# Wrong would be: an election among nodes that are well.
name: broken-follower-comes-half-back
about: A follower of which half the messages get out disturbs no leader.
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
