# yaml-language-server: $schema=../schema.json
#
# Source: https://github.com/etcd-io/etcd/issues/9586.
#
# The report: the leader of three nodes is cut off, and both followers ask at the same moment whether they could be
# elected. Each still took the old leader for alive and refused the other, for ever.
#
# Wrong would be: no leader while two of three nodes reach each other.
name: both-followers-ask-at-once
about: Two followers that miss the leader at the same moment elect one of them.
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
