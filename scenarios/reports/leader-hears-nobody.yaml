# yaml-language-server: $schema=../schema.json
#
# Source: https://github.com/etcd-io/raft/issues/266.
#
# The report: nothing reaches the leader, and what it sends arrives. Its heartbeats keep the followers quiet, so nobody
# else is elected and nothing is committed. With `check_quorum` the leader steps down.
#
# Wrong would be: a cluster that waits until the network is repaired.
name: leader-hears-nobody
about: A leader that sends and does not hear steps down, and another is elected.
duration: 12s
seeds: 1..200

cluster:
  nodes: 5
  check_quorum: true

clients:
  count: 4
  rate: 20/s
  keys: 4

timeline:
  - during: 4s..9s
    cut: {from: followers, to: leader}

expect:
  - always: safety
  - history: linearizable
  - during: 6s..9s
    commits: ">= 20"
  - by: end
    replicas: identical
