# yaml-language-server: $schema=../schema.json
#
# Source: https://github.com/etcd-io/etcd/issues/9586.
#
# Reported bug: the leader of three nodes was isolated, and both followers requested pre-votes at the same time. Each
# still considered the old leader alive and rejected the other, forever.
#
# Catches: no leader although two of three nodes are connected.
name: both-followers-ask-at-once
about: Two followers that time out together still elect a leader.
duration: 10s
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
  - during: 3s..8s
    partition: [n1, rest]
  - at: 3500ms
    timeout: [n2, n3]

expect:
  - always: safety
  - history: linearizable
  - during: 5s..8s
    commits: ">= 50"
  - by: end
    replicas: identical
