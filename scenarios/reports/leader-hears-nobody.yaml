# yaml-language-server: $schema=../schema.json
#
# Source: https://github.com/etcd-io/raft/issues/266.
#
# Reported bug: the leader could send but not receive. Its heartbeats prevented elections, and nothing committed. With
# `check_quorum` the leader steps down.
#
# Catches: a cluster that stalls until the network heals.
name: leader-hears-nobody
about: A leader that can send but not receive steps down.
duration: 12s
seeds: 1..200
needs: check_quorum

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
